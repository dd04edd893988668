import { isNode } from "../../../model/hosts";
import { RENEWAL_DEADLINE } from "../../../steps/certificates/certificateScripts";
import type { Phase } from "../../base/phase";
import { seeLeaderElsewhere } from "../etcd/moveLeaderAway";
import type { HostScope } from "../hostScope";
import { isRenewed, renewKubeletOnce, renewOnce } from "./renewedNotes";

/**
 * Makes every certificate of the host anew that the cluster's CAs sign. On a control plane its API server and kubelet are stopped, and
 * begin with the new ones; kubelet of a worker is restarted here, as is an etcd member that has a host of its own.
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
            // It may have come back while the API server stopped.
            await seeLeaderElsewhere(scope);
            await scope.confirmOut();
            await ports.certificates.renewServers(host.name, report);
        }),
};
