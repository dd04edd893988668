import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { retryUntilAccepted } from "../retryUntilAccepted";

/** Uncordons the node, if this run has cordoned it (TRAPS 36). */
export const uncordon: Phase<HostScope> = {
    name: "uncordon",
    purpose: "pods",
    title: ({ host }) => `uncordon ${host.name}`,

    run(scope) {
        const { host, ports, runId, settings } = scope;
        const wait = { what: `${host.name} to be uncordoned`, deadline: settings.deadlines.ready };
        return retryUntilAccepted(scope, wait, () => ports.nodes.uncordon(host.name, runId));
    },
};
