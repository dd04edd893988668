import { Duration } from "../../../model/duration";
import { awaitNonePending, ifTimedOut, retryUntilAccepted } from "../waits";
import type { HostScope } from "../hostScope";

/** For a load balancer's health checks, or MetalLB's speakers, to notice a change. */
export const CONVERGENCE = Duration.seconds(30);

/** Traffic that no other node could receive now. */
export interface Dependent {
    /** As in `Service shop/web`. */
    readonly name: string;
    /** UIDs of its ready pods, if another node needs one of them to take over. */
    readonly pods: readonly string[];
}

/** A way for external traffic to enter the cluster through a node. */
export interface EntryPoint {
    /** The journal note that is `true` while taking the node out of this entry point is deferred. */
    readonly note: string;
    dependents(scope: HostScope): Promise<readonly Dependent[]>;
    /** Sends the traffic to other nodes. Idempotent. */
    withdraw(scope: HostScope): Promise<void>;
}

/** Retries a failed query. @throws DeadlineError */
export function dependentsOf(scope: HostScope, entry: EntryPoint): Promise<readonly Dependent[]> {
    const wait = { what: `the traffic of ${scope.host.name} to be listed`, deadline: scope.settings.deadlines.drain };
    return retryUntilAccepted(scope, wait, () => entry.dependents(scope));
}

/** Withdraws the node now, unless that would cut off traffic. The drain then does it, once pods have moved. */
export async function withdrawOrDefer(scope: HostScope, entry: EntryPoint): Promise<void> {
    const dependents = await dependentsOf(scope, entry);
    if (dependents.length === 0) return withdrawNow(scope, entry);
    if (isDeferred(scope, entry)) return;
    scope.progress.report(`${scope.host.name} keeps serving ${namesOf(dependents)} until another node can`);
    await scope.notes.write(entry.note, "true");
}

/** Withdraws the node, whatever depends on it. */
export async function withdrawNow(scope: HostScope, entry: EntryPoint): Promise<void> {
    await entry.withdraw(scope);
    if (isDeferred(scope, entry)) await scope.notes.write(entry.note, "false");
}

/** Whether the drain still has to withdraw the node. */
export function isDeferred({ notes }: HostScope, { note }: EntryPoint): boolean {
    return notes.read(note) === "true";
}

/** For messages. */
export function namesOf(dependents: readonly Dependent[]): string {
    return dependents.map(({ name }) => name).join(", ");
}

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
    const advice = "check the speakers' logs, and that they run without --ignore-exclude-lb";
    await awaitNonePending(scope, {
        what: `MetalLB to move its addresses from ${host.name}`,
        deadline: CONVERGENCE,
        missing: async () =>
            (await ports.services.loadBalanced())
                .filter(({ name, announcers }) => services.has(name) && announcers.every((by) => by === host.name))
                .map(({ name, announcers: [by = "no node"] }) => `${by} announces Service ${name}`),
    }).catch(ifTimedOut(({ message }) => progress.warn(`${message}; ${advice}`)));
}
