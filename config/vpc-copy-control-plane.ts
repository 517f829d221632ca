/** Settings of the control plane in copy mode. */
import { ControlPlane } from "./vpc-control-plane.ts";

export const CopyControlPlane = ControlPlane.omit({ move: true });
