import type { Duration } from "../../../model/duration";
import { StoredFormatError } from "../../../model/storedFormat";
import { type ClusterInventory, hasApiServer, hasMember, inService } from "../../../model/inventory";
import { errorLine, RefusedError } from "../../base/errors";
import { shortList } from "../../base/shortList";
import { untilOrLast } from "../../base/until";
import { markDrained } from "../../ports/drains";
import { lockableHosts, restoreId } from "../../ports/recoveryPorts";
import { SHUTDOWN_RUN, type ShutdownRecord, type WholeCluster } from "../../ports/wholeCluster";
import type { LockState, Operation } from "../../engine/lock/hostLock";
import type { Job, Proposal } from "../../engine/run";
import { summary } from "../../phases/waits";
import { refuseUnknownHosts } from "../../rolling/rolling";
import {
    hasAgent,
    isServer,
    NAME_FENCED,
    NO_HOST,
    outOfServiceHosts,
    planLines,
    type PowerResult,
    startCommand,
} from "./shared";
import type { StartContext, StartSettings } from "./startContext";
import { START } from "./startPhases";

// A start is two jobs. The first turns on the servers, and has no lock to take. The second can read which hosts are
// fenced, and takes over the lock of the shutdown.

/** The options of `quorate start`. */
export interface StartRequest {
    /** Hosts that stay off, besides those that the cluster or the last shutdown has recorded. */
    readonly outOfService: readonly string[];
    readonly bootTimeout: Duration;
    readonly readyTimeout: Duration;
}

const BY_OPERATOR = "named in --out-of-service";
const VERIFY = "verify the pod network, ingress and the workloads";

/**
 * For a cluster whose API is down: turns on what the API needs, and the load balancers.
 * @param isReviewed whether the plan is only printed, or has to be confirmed at a prompt
 * @returns the job, and the servers that its plan turns on
 * @throws ConfigError
 */
export function startServersJob(
    cluster: WholeCluster,
    request: StartRequest,
    isReviewed: boolean,
): Job<StartContext> & { readonly turnedOn: readonly string[] } {
    const { inventory, recovery } = cluster;
    const record = cluster.record.read();
    // A shutdown's record and the operator know better than this machine's last look at the cluster.
    const noted =
        record?.outOfService || request.outOfService.length > 0 ? undefined : cluster.record.lastOutOfService();
    const turnedOn: string[] = [];
    const stayOff = new Map([
        ...excludedHosts(inventory, request),
        ...(noted ?? []).map((host) => [host, "drained or fenced, as far as this machine knows"] as const),
        ...(record?.outOfService ?? []).map((host) => [host, "drained or fenced, according to the shutdown"] as const),
        ...outOfServiceHosts(inventory),
    ]);
    const servers = inventory.hosts
        .filter((host) => isServer(inventory, host) && !stayOff.has(host.name))
        .map(({ name }) => name);
    const locks = record?.outOfService && servers.some((host) => record.locks?.[host]) ? record.locks : undefined;
    return {
        // An interrupted restore can only be resumed on hosts that are on.
        ...jobOf(cluster, { ...recovery, lease: () => Promise.resolve(undefined) }, { unblocks: /^/ }),
        turnedOn,
        async plan() {
            const silent = await silentHosts(cluster, servers);
            const up = servers.filter((host) => !silent.includes(host));
            const unvouched =
                request.outOfService.length > 0 ? [] : silent.filter((host) => hasAgent(inventory, host, record));
            const isUnknown = unvouched.length > 0 && locks === undefined && noted === undefined;
            const hosts = isUnknown && canServe(inventory, up) ? up : servers;
            const unknown = `which of these hosts are fenced or drained cannot be read while the API is down: ${shortList(unvouched)}`;
            const isBlind = isUnknown && hosts === servers;
            if (isBlind && !isReviewed)
                throw new RefusedError(START.noun, [unknown], `nothing was changed; ${NAME_FENCED}`);
            const starting = silent.filter((host) => hosts.includes(host));
            turnedOn.splice(0, Infinity, ...starting.filter((host) => hasAgent(inventory, host, record)));
            const expectedLocks = unvouched.length > 0 ? locks : undefined;
            const steps = [
                expectedLocks !== undefined && "check on one host that the cluster has not run since the shutdown",
                ...turnOnSteps(inventory, starting, record),
                "wait for etcd's quorum and an API server",
                "turn on the workers that are neither fenced nor drained, and wait for their nodes",
                "uncordon the nodes that the shutdown has cordoned, at the same time",
                VERIFY,
            ];
            const running = (): never => {
                throw new Error("the API is down");
            };
            return {
                action: {
                    ...START,
                    summary(outcome) {
                        if (outcome.kind === "finished") return "";
                        return outcome.kind === "refused" ? outcome.why : stopped(outcome.why, request);
                    },
                },
                context: contextOf(cluster, request, { record, running, expectedLocks, silent }),
                plan: { steps: [{ sequence: "servers", hosts }] },
                text: planText(
                    inventory,
                    steps,
                    stayOff,
                    isBlind ? [`${unknown}; to leave one off, run ${startCommand(["HOST"])}`] : [],
                ),
            };
        },
    };
}

/** Whether these hosts are enough for etcd's quorum and an API server. */
function canServe(inventory: ClusterInventory, hosts: readonly string[]): boolean {
    const members = hosts.filter((host) => hasMember(inventory, host));
    return members.length * 2 > inventory.etcd.members.length && hosts.some((host) => hasApiServer(inventory, host));
}

/**
 * For a cluster whose API is up: turns on the other hosts, uncordons, and verifies.
 * @param turnedOn the servers that the first job has turned on
 * @throws ConfigError
 */
export function startJob(
    cluster: WholeCluster,
    request: StartRequest,
    turnedOn: readonly string[] = [],
): Job<StartContext> {
    const { inventory, recovery } = cluster;
    const excluded = excludedHosts(inventory, request);
    const record = cluster.record.read();
    // A request that fails over may reach a server that is starting, and denies it until it has read its RBAC rules.
    const read = async () => {
        const connected = await cluster.connect();
        if (connected === undefined) return "the API is down again";
        const api = connected(inventory);
        const [drains, nodes] = await Promise.all([api.drains.read(), api.nodes.list({ withRequests: false })]);
        return { connected, drains, nodes };
    };
    const plan = async (found: LockState): Promise<Proposal<StartContext>> => {
        const seen = await untilOrLast({
            deadline: request.readyTimeout,
            clock: recovery.clock,
            observe: () =>
                read().catch((error: unknown) => {
                    if (error instanceof StoredFormatError) throw error;
                    return errorLine(error);
                }),
            satisfied: (result) => typeof result !== "string",
        });
        if (typeof seen === "string")
            throw new RefusedError(START.noun, [seen], `run ${startCommand(request.outOfService)} again`);
        const { connected, drains, nodes } = seen;
        const stayOff = new Map([...excluded, ...outOfServiceHosts(inventory, drains, nodes)]);
        const names = inventory.hosts.map(({ name }) => name);
        const hosts = names.filter((name) => !stayOff.has(name));
        const silent = await silentHosts(cluster, names);
        const context = contextOf(cluster, request, {
            record,
            silent: silent.filter((name) => hosts.includes(name)),
            mistaken: turnedOn.filter((name) => stayOff.has(name)),
            running() {
                // The health checks excuse a missing server only if it is drained.
                const absent = [...stayOff.keys(), ...context.settings.state.down];
                const marks = absent.map(
                    (name) => [name, { by: START.command, reason: "", since: "", runId: "" }] as const,
                );
                const used = inService(markDrained(inventory, { ...Object.fromEntries(marks), ...drains }));
                return { inventory: used, api: connected(used) };
            },
        });
        const { state } = context.settings;
        const cordoned = nodes
            .filter(({ name, cordonedByRun }) => cordonedByRun === SHUTDOWN_RUN && !excluded.has(name))
            .map(({ name }) => name);
        const steps = [
            ...turnOnSteps(inventory, context.settings.silent, record),
            cordoned.length > 0 && `wait for the nodes, and uncordon ${shortList(cordoned)} at the same time`,
            VERIFY,
        ];
        const awake = Object.keys(drains).filter(
            (name) => stayOff.has(name) && !silent.includes(name) && !turnedOn.includes(name),
        );
        const warnings = awake.map(
            (name) =>
                `${name} is on, although it is ${stayOff.get(name)}; \`quorate undrain ${name}\` returns it to service`,
        );
        const data: PowerResult = { hosts, outOfService: [...stayOff.keys()] };
        const without = stayOff.size > 0 ? `, without ${shortList(data.outOfService)}` : "";
        return {
            action: {
                ...START,
                verify: () => Promise.resolve(summary(state.problems)),
                summary(outcome) {
                    if (outcome.kind !== "finished") return stopped(outcome.why, request);
                    const next = `check the cluster with \`quorate status\`, fix this, then run ${startCommand(request.outOfService)} again`;
                    return outcome.unhealthy && `${inventory.clusterName} is up, but ${outcome.unhealthy}; ${next}`;
                },
            },
            context,
            plan: { steps: [{ sequence: "cluster", hosts }] },
            hostLock: {
                hosts: lockableHosts(inventory).filter((host) => found.storedState.has(host)),
                command: START.command,
                id: restoreId(recovery.clock.now()),
                isKept: () => !state.isUndone,
            },
            text: planText(inventory, steps, stayOff, warnings),
            result: () => ({ text: `${inventory.clusterName} is up and healthy${without}`, data }),
        };
    };
    return { ...jobOf(cluster, recovery), plan };
}

function stopped(why: string, { outOfService }: StartRequest): string {
    return `${why}; the start is not finished: run ${startCommand(outOfService)} again`;
}

function jobOf(
    { inventory }: WholeCluster,
    ports: WholeCluster["recovery"],
    rules: Pick<Operation, "unblocks"> = {},
): Omit<Job<StartContext>, "plan"> {
    const lock = { kind: "hosts", ports, operation: { command: START.command, ...rules } } as const;
    return { clusterName: inventory.clusterName, clock: ports.clock, lock };
}

function contextOf(
    { inventory, machines, record, recovery }: WholeCluster,
    { bootTimeout, readyTimeout, outOfService: excluded }: StartRequest,
    found: Pick<StartSettings, "record" | "running" | "expectedLocks" | "silent" | "mistaken">,
): StartContext {
    const state = { down: [], isUndone: false, problems: [] };
    return {
        inventory,
        ports: { clock: recovery.clock, machines, record, recovery },
        settings: { ...found, bootTimeout, readyTimeout, excluded, state },
    };
}

function excludedHosts(inventory: ClusterInventory, { outOfService }: StartRequest): Map<string, string> {
    const named = outOfService.filter((host) => host !== NO_HOST || inventory.hosts.some(({ name }) => name === host));
    refuseUnknownHosts(named, inventory);
    return new Map(named.map((host) => [host, BY_OPERATOR]));
}

async function silentHosts({ machines }: WholeCluster, hosts: readonly string[]): Promise<string[]> {
    const answers = await Promise.allSettled(hosts.map((host) => machines.bootId(host)));
    return hosts.filter((_, index) => answers[index]?.status === "rejected");
}

/** The hosts that need a hand are all listed, however many there are. */
function turnOnSteps(inventory: ClusterInventory, hosts: readonly string[], record: ShutdownRecord | undefined) {
    const byAgent = hosts.filter((name) => hasAgent(inventory, name, record));
    const byHand = hosts.filter((name) => !byAgent.includes(name));
    return [
        byAgent.length > 0 && `turn on ${shortList(byAgent)} with their fence agents`,
        byHand.length > 0 && `wait until you have turned on ${byHand.join(", ")} by hand`,
    ];
}

function planText(
    { clusterName }: ClusterInventory,
    steps: readonly (string | false)[],
    stayOff: ReadonlyMap<string, string>,
    warnings: readonly string[],
): string {
    const left = [...stayOff].map(([host, why]) => `${host} is not turned on: it is ${why}.`);
    return [planLines(`Would start ${clusterName}:`, steps, warnings), ...left].join("\n");
}
