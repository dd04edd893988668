import { isNode } from "../../../model/hosts";
import { RENEWAL_DEADLINE } from "../../../steps/certificates/certificateScripts";
import type { Phase } from "../../base/phase";
import { ensureNotLeader } from "../etcd/moveLeaderAway";
import type { HostScope } from "../hostScope";
import { isRenewed, renewKubeletOnce, renewOnce } from "./renewedNotes";

/**
 * Renews every certificate of the host that the cluster's CAs sign. On a control plane, the API server and kubelet are
 * already stopped, and start with the new certificates. A worker's kubelet and an external etcd member are restarted
 * here.
 */
export const renewCertificates: Phase<HostScope> = {
    name: "renew-certificates",
    purpose: "change",
    title: ({ host }) => `renew the certificates of ${host.name}`,
    deadline: () => RENEWAL_DEADLINE,
    pending: (scope) => Promise.resolve(!isRenewed(scope)),
    run: (scope) =>
        renewOnce(scope, async (report) => {
            const { host, ports } = scope;
            if (isNode(host)) await renewKubeletOnce(scope, report);
            if (host.role === "worker") return;
            // Leadership may have returned to this host while its API server stopped.
            await ensureNotLeader(scope);
            await scope.confirmOut();
            await ports.certificates.renewServers(host.name, report);
        }),
};
