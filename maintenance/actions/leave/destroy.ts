import pLimit from "p-limit";
import type { DestroyRequest, LeavingHost, RequestingCluster } from "../../../model/leaveRequest";
import type { HostTeardown } from "../../adapters/host/hostTeardown";
import { type StoredHostState, RESET } from "../../adapters/host/storedHostState";
import { HostKeyError, UnreachableError } from "../../adapters/ssh/remote";
import { systemClock } from "../../base/clock";
import type { Phase } from "../../base/phase";
import type { Action } from "../../engine/action";
import { type Proposal, run } from "../../engine/run";
import type { Session } from "../../engine/session";
import type { Context, Scope } from "../../phases/hostScope";
import { majorityCaHash, ownership, resolveOwnership, foreignHostWarning } from "./ownership";

/** Limits concurrency, because SSH handshakes are CPU-intensive on the operator's machine. */
const PARALLEL_HOSTS = 50;

interface DestroySettings {
    readonly hosts: readonly LeavingHost[];
    readonly cluster: RequestingCluster | undefined;
    readonly outOfService: readonly string[];
    readonly teardown: HostTeardown;
    /** The hosts that belong to this cluster, filled in by the ownership check. */
    readonly ours: LeavingHost[];
    /** Collected while hosts are reset, so that one failure does not stop the others. */
    readonly failures: string[];
}

type DestroyContext = Context & { readonly settings: DestroySettings };
type DestroyScope = Scope<DestroyContext>;

const balances = ({ role }: LeavingHost) => role === "load-balancer";
const serves = (host: LeavingHost) => !balances(host);

/** Hosts that do not belong to this cluster are left unchanged, even if the configuration lists them (TRAPS 71). */
const checkOwnership: Phase<DestroyScope> = {
    name: "look-at-owners",
    purpose: "check",
    title: () => "check which hosts belong to this cluster",

    async run(scope) {
        const { settings, progress } = scope;
        const { hosts, cluster, teardown } = settings;
        for (const name of settings.outOfService)
            progress.warn(`${name}: out of service; skipped; if it comes back, run ${RESET} on it`);
        const storedState = new Map<LeavingHost, StoredHostState>();
        await onEach(scope, hosts, async (host) => void storedState.set(host, await teardown.storedState(host)));
        const controlPlanes = hosts.filter(({ role }) => role === "control-plane");
        const evidence = { caHash: majorityCaHash(controlPlanes.map((host) => storedState.get(host))), controlPlanes };
        for (const [host, found] of storedState) {
            const owner = resolveOwnership(host, found, ownership(host, found, cluster), evidence);
            if (owner.kind === "ours") scope.settings.ours.push(host);
            else if ("what" in owner) progress.warn(foreignHostWarning(host, owner.what));
        }
    },
};

const resetNodes: Phase<DestroyScope> = {
    name: "reset-nodes",
    purpose: "change",
    title: () => "reset the nodes and etcd hosts",
    shouldRun: ({ settings }) => settings.ours.some(serves),
    run: (scope) =>
        onEach(scope, scope.settings.ours.filter(serves), (host) =>
            scope.settings.teardown.reset(host, scope.settings.cluster),
        ),
};

const resetLoadBalancers: Phase<DestroyScope> = {
    name: "reset-load-balancers",
    purpose: "change",
    title: () => "reset the load balancers",
    shouldRun: ({ settings }) => settings.ours.some(balances),
    run: (scope) =>
        onEach(scope, scope.settings.ours.filter(balances), async (host) => {
            await scope.settings.teardown.stopKeepalived(host);
            await scope.settings.teardown.reset(host, scope.settings.cluster);
        }),
};

/**
 * Resets all hosts of a cluster in parallel, load balancers last. Hosts that are unreachable, have been replaced by
 * another machine, or belong to another cluster are reported and left unchanged.
 * @throws Error naming every reachable host that could not be reset
 * @throws InterruptedError after a signal before the first reset
 */
export function destroy(
    { hosts, cluster, outOfService = [] }: DestroyRequest,
    teardown: HostTeardown,
    session: Session,
): Promise<number> {
    const settings: DestroySettings = { hosts, cluster, outOfService, teardown, ours: [], failures: [] };
    const inventory = { clusterName: cluster?.name ?? "unknown", hosts: [] };
    const proposal: Proposal<DestroyContext> = {
        action: DESTROY,
        context: { inventory, settings, ports: { clock: systemClock } },
        plan: { steps: [{ sequence: "all hosts", hosts: [] }] },
        text: `Would reset ${hosts.map(({ name }) => name).join(", ")}.`,
        result() {
            if (settings.failures.length === 0) return { text: "every reachable host of the cluster is reset" };
            throw new Error(
                `${settings.failures.join("\n")}\nexpected every reachable host to be reset; fix these hosts and run again`,
            );
        },
    };
    return run(
        { ...inventory, clock: systemClock, lock: { kind: "none" }, plan: () => Promise.resolve(proposal) },
        session,
    );
}

/** The action that `pulumi destroy` runs. */
export const DESTROY: Action<DestroyContext> = {
    name: "destroy",
    noun: "destruction",
    command: "pulumi destroy",
    resumeCommand: "pulumi destroy",
    sequences: {
        "all hosts": { lockstep: true, away: [[checkOwnership]], change: resetNodes, back: [[resetLoadBalancers]] },
    },
};

async function onEach(
    scope: DestroyScope,
    hosts: readonly LeavingHost[],
    work: (host: LeavingHost) => Promise<unknown>,
) {
    const limit = pLimit(PARALLEL_HOSTS);
    await Promise.all(
        hosts.map((host) =>
            limit(async () => {
                try {
                    await work(host);
                } catch (error) {
                    const { message } = error as Error;
                    const isGone = error instanceof UnreachableError || error instanceof HostKeyError;
                    if (isGone) scope.progress.warn(`${message}; skipped`);
                    else scope.settings.failures.push(message);
                }
            }),
        ),
    );
}
