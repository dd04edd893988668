import { isNode } from "../../../model/hosts";
import { errorLine, LockLostError, RefusedError } from "../../base/errors";
import type { Phase } from "../../base/phase";
import type { HostScope } from "../hostScope";
import { isKubeletRenewed } from "./renewedNotes";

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
            if (error instanceof LockLostError) throw error;
            const next = `its certificates are unchanged; fix this, then run \`${action.command}\` again`;
            throw new RefusedError(`${action.noun} of ${host.name}`, [errorLine(error)], next);
        }
    },
};
