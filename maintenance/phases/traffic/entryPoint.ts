import { Duration } from "../../../model/duration";
import type { HostScope } from "../hostScope";
import { retryUntilAccepted } from "../retryUntilAccepted";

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
export async function dependentsOf(scope: HostScope, entry: EntryPoint): Promise<readonly Dependent[]> {
    let found: readonly Dependent[] = [];
    const wait = { what: `the traffic of ${scope.host.name} to be listed`, deadline: scope.settings.deadlines.drain };
    await retryUntilAccepted(scope, wait, async () => void (found = await entry.dependents(scope)));
    return found;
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
