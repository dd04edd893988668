import { DeadlineError } from "../../base/until";
import { awaitNonePending } from "../awaitNonePending";
import type { HostScope } from "../hostScope";
import { retryUntilAccepted } from "../retryUntilAccepted";
import { CONVERGENCE, type EntryPoint } from "./entryPoint";

/**
 * The addresses of Services of type LoadBalancer. The node's exclusion label moves them to other nodes, and the
 * uncordon removes that label.
 */
export const serviceAddresses: EntryPoint = {
    note: "exclusion-deferred",

    async dependents({ host, batch, ports }) {
        return (await ports.services.loadBalanced())
            .filter(({ eligible }) => eligible.includes(host.name) && eligible.every((node) => batch.includes(node)))
            .map(({ name, localPods }) => ({ name: `Service ${name}`, pods: localPods }));
    },

    async withdraw(scope) {
        const { host, ports, runId, settings } = scope;
        const moving = new Set<string>();
        const wait = { what: `${host.name} to be excluded from load balancers`, deadline: settings.deadlines.drain };
        await retryUntilAccepted(scope, wait, async () => {
            for (const { name, announcers, eligible } of await ports.services.loadBalanced())
                if (announcers.includes(host.name) && eligible.some((node) => node !== host.name)) moving.add(name);
            await ports.nodes.cordon(host.name, runId, { exclude: true });
        });
        if (moving.size > 0) await awaitNewOwners(scope, moving);
    },
};

/** Only warns at the timeout: speakers that ignore the label still fail over when the host goes down. */
async function awaitNewOwners(scope: HostScope, services: ReadonlySet<string>): Promise<void> {
    const { host, ports, progress } = scope;
    try {
        await awaitNonePending(scope, {
            what: `MetalLB to move its addresses from ${host.name}`,
            deadline: CONVERGENCE,
            missing: async () =>
                (await ports.services.loadBalanced())
                    .filter(({ name, announcers }) => services.has(name) && announcers.every((by) => by === host.name))
                    .map(({ name, announcers: [by = "no node"] }) => `${by} announces Service ${name}`),
        });
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
        progress.warn(`${error.message}; check the speakers' logs, and that they run without --ignore-exclude-lb`);
    }
}
