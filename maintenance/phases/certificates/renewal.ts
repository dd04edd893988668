import { isNode } from "../../../model/hosts";
import { BALANCER_DEADLINE } from "../../../steps/certificates/balancerScripts";
import { IN_PLACE_DEADLINE, RENEWAL_DEADLINE } from "../../../steps/certificates/certificateScripts";
import { RefusedError, unlessLockLost } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { ensureNotLeader } from "../etcd/moveLeaderAway";
import type { HostScope } from "../hostScope";
import { awaitNonePending } from "../waits";
import { isKubeletRenewed, isRenewed, renewKubeletOnce, renewOnce, unrenewed } from "./renewedNotes";

/**
 * Stages the new certificates. Anything that can refuse a renewal does so here, while the host still runs unchanged on
 * the old ones.
 */
export const prepareCertificates: Phase<HostScope> = {
    name: "prepare-certificates",
    purpose: "check",
    title: ({ host }) =>
        isNode(host)
            ? `request a new kubelet certificate for ${host.name}`
            : `check that the certificates of ${host.name} can be renewed`,
    // Otherwise a second signed key would stay on the host, and never be used.
    shouldRun: (scope) => !isKubeletRenewed(scope),

    async run({ host, action, ports }) {
        try {
            await ports.certificates.prepare(host.name);
        } catch (error) {
            const next = `its certificates are unchanged; fix this, then run \`${action.command}\` again`;
            throw new RefusedError(`${action.noun} of ${host.name}`, [unlessLockLost(error)], next);
        }
    },
};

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

/**
 * Renews every certificate of the only control plane. The lock cannot be verified while its API is down, so the host
 * does it all in one step.
 */
export const renewInPlace: Phase<HostScope> = {
    name: "renew-in-place",
    purpose: "change",
    title: ({ host }) => `renew the certificates of ${host.name} and restart its servers`,
    deadline: () => IN_PLACE_DEADLINE,
    pending: (scope) => Promise.resolve(!isRenewed(scope)),
    run: (scope) => renewOnce(scope, (report) => scope.ports.certificates.renewInPlace(scope.host.name, report)),
};

/** Activates the new certificates of a load balancer that terminates TLS. Another host holds the VIP meanwhile. */
export const renewBalancer: Phase<HostScope> = {
    name: "renew-balancer",
    purpose: "change",
    title: ({ host }) => `renew the certificates of load balancer ${host.name}`,
    deadline: () => BALANCER_DEADLINE,
    pending: (scope) => Promise.resolve(!isRenewed(scope)),
    run: (scope) => renewOnce(scope, (report) => scope.ports.certificates.renewBalancer(scope.host.name, report)),
};

/** Verifies that every certificate has a new serial number. kubelet regenerates its own within moments. */
export const verifyCertificates: Phase<HostScope> = {
    name: "certificates-proof",
    purpose: "proof",
    title: ({ host }) => `verify that every certificate of ${host.name} was renewed`,
    deadline: ({ settings }) => settings.deadlines.ready,
    run: (scope) =>
        awaitNonePending(scope, {
            what: `the certificates of ${scope.host.name} to be renewed`,
            deadline: scope.settings.deadlines.ready,
            missing: async () => unrenewed(scope, await scope.ports.certificates.onHost(scope.host.name)),
        }),
};
