import { refuse, type Finding } from "../../analysis/finding.ts";

/** Why a claim keeps the volume that it has. */
export const notMoved = (claim: string, message: string, repair: string): Finding =>
  refuse(
    "VOLUME-NOT-MOVED",
    `PersistentVolumeClaim ${claim}`,
    message,
    "an application gets the new volume only when every file is equal on both sides; else the old one stays in use",
    repair,
  );
