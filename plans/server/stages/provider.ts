import { stage } from "../stage.ts";

export const provider = stage({
  name: "provider",
  does: ({ settings: { api, controlPlane, manualDns } }) =>
    `Connects to the cluster through ${api.name}, which still points to ${controlPlane.address}${manualDns ? "" : ", and imports the DNS records unchanged"}.`,
  gate: ({ need, settings: { api, controlPlane } }) => [
    need.certificate(controlPlane),
    need.namesPointTo([api.name], controlPlane),
    need.kubeconfigUsesName(),
  ],
  check: ({ need }) => [need.kubeconfigUsesName(), need.nodesReady],
  back: { does: "the stack stops managing the DNS records and leaves them unchanged" },
});
