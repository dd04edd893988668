import pLimit from "p-limit";
import type { DestroyRequest, LeavingHost, RequestingCluster } from "../../../model/leaveRequest";
import type { HostTeardown } from "../../adapters/host/hostTeardown";
import { type StoredHostState, RESET } from "../../adapters/host/storedHostState";
import { systemClock } from "../../base/clock";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/errors";
import type { Action } from "../../engine/action";
import { type Proposal, run } from "../../engine/run";
import type { Session } from "../../engine/session";
import type { Context, Scope } from "../../phases/hostScope";
import { majorityCaHash, ownership, resolveOwnership, foreignHostWarning } from "./ownership";

/** Limits concurrency, because SSH handshakes are CPU-intensive on the operator's machine. */
const PARALLEL_HOSTS = 50;

/**
 * Lists the hosts that the operator gives up. It is a variable, because the request is stored in the Pulumi state, which
 * `pulumi up` cannot change while hosts are unreachable.
 */
const LOST_HOSTS = "QUORATE_LOST_HOSTS";

interface DestroySettings {
    readonly hosts: readonly LeavingHost[];
    readonly cluster: RequestingCluster | undefined;
    readonly outOfService: readonly string[];
    readonly teardown: HostTeardown;
    /** The hosts that belong to this cluster, filled in by the ownership check. */
    readonly ours: LeavingHost[];
    /** The names in {@link LOST_HOSTS}. */
    readonly lost: readonly string[];
    /** Why a host that is not given up was not reset, by name. One failure does not stop the other resets. */
    readonly failures: Map<string, string>;
}

type DestroyContext = Context & { readonly settings: DestroySettings };
type DestroyScope = Scope<DestroyContext>;

const balances = ({ role }: LeavingHost) => role === "load-balancer";
const serves = (host: LeavingHost) => !balances(host);

/**
 * Hosts that do not belong to this cluster are left unchanged, even if the configuration lists them (TRAPS 71). A host
 * that cannot be checked may still run with the cluster's keys, so it stops the teardown while the cluster is complete.
 */
const checkOwnership: Phase<DestroyScope> = {
    name: "look-at-owners",
    purpose: "check",
    title: () => "check which hosts belong to this cluster",

    async run(scope) {
        const { settings, progress } = scope;
        const { hosts, cluster, teardown } = settings;
        for (const name of settings.outOfService) notReset(scope, name, `${name}: out of service`);
        const storedState = new Map<LeavingHost, StoredHostState>();
        await onEach(scope, hosts, async (host) => void storedState.set(host, await teardown.storedState(host)));
        const controlPlanes = hosts.filter(({ role }) => role === "control-plane");
        const evidence = { caHash: majorityCaHash(controlPlanes.map((host) => storedState.get(host))), controlPlanes };
        for (const [host, found] of storedState) {
            const assumed = ownership(host, found, cluster);
            const owner = resolveOwnership(host, found, assumed, evidence);
            const mayBeOurs = assumed.kind === "unproved" && found.mark === undefined && evidence.caHash === "";
            if (owner.kind === "ours") settings.ours.push(host);
            else if (owner.kind === "clean") continue;
            else if (mayBeOurs) notReset(scope, host.name, `${host.name}: ${owner.what}`);
            else progress.warn(foreignHostWarning(host, owner.what));
        }
        if (settings.failures.size === 0) return;
        const next = `no host was reset; ${giveUpAdvice(settings)}`;
        throw new RefusedError("pulumi destroy", [...settings.failures.values()], next, "list");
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
 * Resets all hosts of a cluster in parallel, load balancers last. Hosts that belong to another cluster, or that are
 * given up and cannot be reset, are reported and left unchanged.
 * @throws RefusedError before the first reset, naming every other host that cannot be checked
 * @throws Error naming every other host whose reset has failed
 * @throws InterruptedError after a signal before the first reset
 */
export function destroy(
    { hosts, cluster, outOfService = [] }: DestroyRequest,
    teardown: HostTeardown,
    session: Session,
): Promise<number> {
    const lost = (session.io.environment[LOST_HOSTS] ?? "").split(/[\s,]+/);
    const settings: DestroySettings = { hosts, cluster, outOfService, teardown, lost, ours: [], failures: new Map() };
    const inventory = { clusterName: cluster?.name ?? "unknown", hosts: [] };
    const proposal: Proposal<DestroyContext> = {
        action: DESTROY,
        context: { inventory, settings, ports: { clock: systemClock } },
        plan: { steps: [{ sequence: "all hosts", hosts: [] }] },
        text: `Reset ${hosts.map(({ name }) => name).join(", ")}.`,
        result() {
            if (settings.failures.size === 0) return { text: "every reachable host of the cluster is reset" };
            const next = `expected every host to be reset; ${giveUpAdvice(settings)}`;
            throw new Error([...settings.failures.values(), next].join("\n"));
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

function notReset({ settings, progress }: DestroyScope, host: string, why: string): void {
    if (settings.lost.includes(host)) progress.warn(`${why}; given up; if it comes back, run ${RESET} on it`);
    else settings.failures.set(host, why);
}

/** Also names the hosts that are given up already. It prints no whole command, because the stack's name is unknown here. */
function giveUpAdvice({ hosts, outOfService, lost, failures }: DestroySettings): string {
    const all = [...hosts.map(({ name }) => name), ...outOfService];
    const names = all.filter((name) => failures.has(name) || lost.includes(name));
    return `these hosts may still run with the cluster's keys: fix them and run again, or give them up by running the same command with \`${LOST_HOSTS}=${names.join(",")}\` before it`;
}

async function onEach(scope: DestroyScope, hosts: readonly LeavingHost[], work: (host: LeavingHost) => Promise<void>) {
    await pLimit(PARALLEL_HOSTS).map(hosts, (host) =>
        Promise.try(work, host).catch((error: unknown) => notReset(scope, host.name, (error as Error).message)),
    );
}
