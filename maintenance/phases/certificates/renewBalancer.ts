import { BALANCER_DEADLINE } from "../../../steps/certificates/balancerScripts";
import type { Phase } from "../../base/phase";
import type { HostScope } from "../hostScope";
import { isRenewed, renewOnce } from "./renewedNotes";

/** Activates the new certificates of a load balancer that terminates TLS. Another host holds the VIP meanwhile. */
export const renewBalancer: Phase<HostScope> = {
    name: "renew-balancer",
    purpose: "change",
    title: ({ host }) => `renew the certificates of load balancer ${host.name}`,
    deadline: () => BALANCER_DEADLINE,
    pending: (scope) => Promise.resolve(!isRenewed(scope)),
    run: (scope) => renewOnce(scope, (report) => scope.ports.certificates.renewBalancer(scope.host.name, report)),
};
