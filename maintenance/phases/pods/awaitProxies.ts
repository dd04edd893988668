import { Duration } from "../../../model/duration";
import { unlessLockLost } from "../../base/errors";
import { shortList } from "../../base/shortList";
import { untilOrLast } from "../../base/until";
import type { LastSync, ProxyControl, ServiceProxy } from "../../ports/proxies";
import { type HostScope, GATE_VALIDITY } from "../hostScope";

/** After an outage, client-go waits for up to 60 s before it watches again, and as long again if it must relist. */
const DEADLINE = Duration.seconds(150);
/** The pause between changing an EndpointSlice and asking the proxies whether they have synced. */
const SYNC_MILLISECONDS = 200;
/** If all proxies have synced this soon after the first change, that change was the cause. */
const PROMPT_MILLISECONDS = 2000;
/** Two syncs within this time are not both periodic: `syncPeriod` is 30 s by default. */
const CONSECUTIVE_MILLISECONDS = 20_000;
/** How many rounds in a row may fail while API servers restart. */
const ATTEMPTS = 3;

/** What this process has seen of a cluster's proxies. */
interface Observations {
    /** The check in progress, which the hosts of a batch share. */
    check?: Promise<void> | undefined;
    /** When the proxies were last checked for each host, in monotonic time. */
    readonly checkedAt: Map<string, number>;
    /** The instances that timed out, and are not waited for again. */
    readonly stalled: Set<string>;
    /** Nodes that a warning has named as unchecked. */
    readonly unchecked: Set<string>;
}

const observations = new WeakMap<ProxyControl, Observations>();

/**
 * Waits until every kube-proxy follows changes of endpoints. After an API outage it reconnects with a backoff, and routes to evicted
 * pods until then, although it is ready. A proxy that cannot be queried, or never syncs, is a warning.
 * @param isIdle whether no pod is left to evict, so that a check of any age will do
 */
export async function awaitProxies(scope: HostScope, isIdle?: () => Promise<boolean>): Promise<void> {
    const { proxies, clock } = scope.ports;
    const seen = observations.getOrInsert(proxies, { checkedAt: new Map(), stalled: new Set(), unchecked: new Set() });
    if (clock.monotonic() - (seen.checkedAt.get(scope.host.name) ?? -Infinity) < GATE_VALIDITY.milliseconds) return;
    if (seen.checkedAt.has(scope.host.name) && (await isIdle?.())) return;
    seen.check ??= check(scope, seen).finally(() => (seen.check = undefined));
    await seen.check;
    seen.checkedAt.set(scope.host.name, clock.monotonic());
}

async function check(scope: HostScope, seen: Observations): Promise<void> {
    const { ports, progress } = scope;
    const rounds = new SyncRounds(scope, seen.stalled);
    await untilOrLast({
        deadline: DEADLINE,
        interval: Duration.milliseconds(800),
        clock: ports.clock,
        observe: () => rounds.next(),
        satisfied: () => rounds.pending?.length === 0 || rounds.failures.length >= ATTEMPTS,
        describe: () => rounds.failures.at(-1) ?? `kube-proxy has not synced yet on ${nodesOf(rounds.pending ?? [])}`,
        report: (line) => progress.report(line),
    });
    const { pending = [], failures, unreachable } = rounds;
    const unnamed = unreachable.filter(({ node }) => !seen.unchecked.has(node));
    for (const { node } of unnamed) seen.unchecked.add(node);
    if (unnamed.length > 0)
        progress.warn(
            `could not check that kube-proxy has synced on ${nodesOf(unnamed)}: it is unhealthy, older than ` +
                `Kubernetes 1.33, or its health port cannot be reached from ${scope.host.name}`,
        );
    if (failures.length > 0) progress.warn(`could not check that kube-proxy has synced: ${failures.at(-1)}`);
    else if (pending.length > 0) {
        for (const { instance } of pending) seen.stalled.add(instance);
        progress.warn(
            `kube-proxy has not synced for ${DEADLINE} on ${nodesOf(pending)}, and may route to evicted pods; check its log`,
        );
    }
}

/** Sends changes, and observes which proxies sync for them. */
class SyncRounds {
    /** The proxies that have not synced yet; undefined until they are listed. */
    pending: readonly ServiceProxy[] | undefined;
    readonly unreachable: ServiceProxy[] = [];
    /** The failures of the latest rounds. */
    failures: readonly string[] = [];
    private start: number | undefined;
    /** By node, the latest sync since the first change. */
    private readonly previous = new Map<string, number>();

    constructor(
        private readonly scope: HostScope,
        private readonly stalled: ReadonlySet<string>,
    ) {}

    async next(): Promise<void> {
        const { host, ports } = this.scope;
        const { proxies, clock } = ports;
        this.pending ??= (await this.attempt(() => proxies.list()))?.filter(
            ({ instance }) => !this.stalled.has(instance),
        );
        const { pending } = this;
        if (pending === undefined) return;
        if (pending.length > 0) {
            this.start ??= clock.monotonic();
            if (!(await this.attempt(() => proxies.sendChange(pending).then(() => true)))) return;
            await clock.pause(SYNC_MILLISECONDS);
            const syncs = await this.attempt(() => proxies.lastSyncs(host.name, pending));
            if (syncs === undefined) return;
            this.unreachable.push(...pending.filter(({ node }) => !syncs.has(node)));
            const behind = this.stillBehind(syncs, clock.monotonic() - this.start);
            this.pending = pending.filter(({ node }) => behind.has(node));
        }
        this.failures = [];
    }

    /** The nodes whose proxy is not known to follow changes yet. @param elapsed milliseconds since the first change */
    private stillBehind(syncs: ReadonlyMap<string, LastSync>, elapsed: number): ReadonlySet<string> {
        const synced = [...syncs].filter(([, { age }]) => age <= elapsed);
        if (synced.length === syncs.size && elapsed <= PROMPT_MILLISECONDS) return new Set();
        const behind = new Set(syncs.keys());
        for (const [node, { at }] of synced) {
            const gap = at - (this.previous.get(node) ?? at);
            if (gap > 0 && gap < CONSECUTIVE_MILLISECONDS) behind.delete(node);
            this.previous.set(node, at);
        }
        return behind;
    }

    private attempt<T>(request: () => Promise<T>): Promise<T | undefined> {
        return request().catch((error: unknown) => {
            this.failures = [...this.failures, unlessLockLost(error)];
            return undefined;
        });
    }
}

function nodesOf(proxies: readonly ServiceProxy[]): string {
    return shortList(proxies.map(({ node }) => node));
}
