import { createSecureContext } from "node:tls";
import { type ClusterInventory, inventoryHosts } from "../../model/inventory";
import { Duration } from "../../model/duration";
import { layoutOf } from "../../model/hostLayout";
import type { ClusterAccess } from "../adapters/kubernetes/client/kubeconfig";
import { trusting } from "../base/trust";
import { distributionOf } from "../ports/distributions/distribution";
import { apiSession, renewCredentials, type ApiSession } from "./apiSession";
import { CANARY_OBJECTS, makeCanary } from "./canary";
import { apiTargets, readinessTargets, type ProbePlan, ingressTargets, parseEndpoint } from "./clusterTargets";
import { keptWrites } from "./keptWrites";
import type { Measurement } from "./measurement";
import { openLoop } from "./openLoop";
import { watchCost } from "./ownCost";
import { preciseNow } from "./preciseClock";
import { httpLane, readLane, writeLane, type Api, type OpenLane, type Recorder } from "./runLanes";
import type { Sample } from "./sample";
import type { SampleLog } from "./sampleLog";
import { watchStalls } from "./stallWatch";
import { Tally } from "./tally";
import type { HttpTarget, Target, HttpEndpoint } from "./target";
import { openWatchCanary, type WatchCanary } from "./watchCanary";
import { type HeldSessions, holdSessions } from "./webSocketSessions";
import { applicationsOf } from "./applications";
import { firstHandshake } from "./firstHandshake";
import { precheckTarget } from "./precheckTarget";
import { fixedLookup } from "./fixedLookup";
import { routeTarget } from "./routes/routeChoice";
import { exchange } from "./httpExchange";

/** A run of the prober. */
export interface ProbeRun {
    readonly inventory: ClusterInventory;
    /** Undefined if the API is not probed. */
    readonly access: ClusterAccess | undefined;
    readonly plan: ProbePlan;
    readonly namespace: string;
    readonly seed: number;
    /** Undefined to run until stopped. */
    readonly duration: Duration | undefined;
    readonly deadline: Duration;
    /** How late a request may still be sent; capped at `deadline`. */
    readonly latest: Duration;
    readonly maxInFlight: number;
    readonly log: SampleLog;
    /** Stops the run early. What was measured until then counts. */
    readonly stop: AbortSignal;
    /**
     * Called once, before the first request.
     * @param checkRoutes sends one more request to each chosen route, and waits for the results
     */
    started(measurement: Pick<Measurement, "targets" | "tally">, checkRoutes: () => Promise<void>): void;
    warn(line: string): void;
    /** Whether the run is working on the node with this address. */
    readonly isTaken?: (address: string) => boolean;
}

/** Tokens of credential plugins are valid for at least 15 minutes. */
const CREDENTIALS_EVERY = Duration.seconds(60);
/** The interval of the readiness check. It must be well below an API server's shutdown delay. */
const READY_CHECK_MS = 1000;
const READY_TIMEOUT_MS = 3000;

/**
 * Probes for the given duration or until stopped, then deletes its ConfigMaps.
 * @throws ConfigError if a target's name cannot be resolved, or its status would fail every request
 * @throws Error if the ConfigMaps for probing the API cannot be created
 */
export async function probe(run: ProbeRun): Promise<Omit<Measurement, "events">> {
    const ingress = await prepareIngress(run.inventory, run.plan, run.deadline.milliseconds, run.warn);
    const api = run.access === undefined ? undefined : await openApi(run.access, run);
    const stalls = watchStalls();
    const add = (sample: Sample): void => {
        tally.add(sample);
        run.log.add(sample);
    };
    const open = openLanes(run, ingress, api, {
        add,
        moment: stalls.moment,
        ...(run.isTaken && { isTaken: run.isTaken }),
    });
    const cost = watchCost();
    const start = preciseNow();
    const tally = new Tally(open.targets, start, run.deadline.milliseconds);
    const loop = loopOf(run, start);
    const stopped = timeOfAbort(run.stop);
    /** By lane, the requests that were sent outside its schedule. */
    const extra = new Map<string, number>();
    const sendExtra = async (lane: OpenLane): Promise<void> => {
        await lane.send({ channel: 0, planned: preciseNow(), timeoutMs: run.deadline.milliseconds });
        extra.set(lane.name, (extra.get(lane.name) ?? 0) + 1);
    };
    const checkRoutes = async (): Promise<void> => {
        await Promise.all(open.lanes.filter((lane) => lane.isSparse && !lane.isOver?.()).map(sendExtra));
    };
    run.started({ targets: open.targets, tally }, checkRoutes);
    const renewal = setInterval(() => {
        if (api !== undefined && run.access !== undefined) void renewCredentials(api.session, run.access);
    }, CREDENTIALS_EVERY.milliseconds);
    const failover = setInterval(() => void api?.failOver(), READY_CHECK_MS);
    try {
        const dispatch = await openLoop({ ...loop, lanes: open.lanes });
        const end = Math.min(loop.end, stopped() ?? Infinity, preciseNow());
        await Promise.all(open.held.map(async (held) => dispatch.set(held.name, await held.finish())));
        if (open.watch !== undefined) dispatch.set("api-watch", await open.watch.finish());
        // Check that the last acknowledged writes are still there after all writing has stopped.
        const reader = open.lanes.find(({ name }) => name === "api-read/new");
        if (reader !== undefined) await Promise.all(Array.from({ length: CANARY_OBJECTS }, () => sendExtra(reader)));
        for (const [name, sent] of dispatch)
            dispatch.set(name, { ...sent, planned: sent.planned + (extra.get(name) ?? 0) });
        return {
            cluster: run.inventory.clusterName,
            seed: run.seed,
            start,
            end,
            targets: open.targets,
            dispatch,
            tally,
            stalls: stalls.stop(),
            watch: open.watch === undefined ? null : open.watch.stream,
            cost: cost(),
        };
    } finally {
        clearInterval(renewal);
        clearInterval(failover);
        stalls.stop();
        open.lanes.forEach((lane) => lane.close());
        open.watch?.stream.close();
        await Promise.all(open.held.map((held) => held.finish()));
        if (api !== undefined && !(await api.canary.remove())) {
            run.warn(
                `ConfigMaps are left behind; run \`kubectl -n ${run.namespace} delete configmap -l ${api.canary.selector}\``,
            );
        }
    }
}

function loopOf({ seed, duration, deadline, latest, maxInFlight, stop }: ProbeRun, start: number) {
    const end = duration === undefined ? Infinity : start + duration.milliseconds;
    const timeoutMs = deadline.milliseconds;
    return { seed, start, end, timeoutMs, latest: Math.min(timeoutMs, latest.milliseconds), maxInFlight, stop };
}

/** A run's end is the time of the stop signal, not that of the last response. */
function timeOfAbort(stop: AbortSignal): () => number | undefined {
    let time = stop.aborted ? preciseNow() : undefined;
    stop.addEventListener("abort", () => (time ??= preciseNow()));
    return () => time;
}

async function openApi(
    access: ClusterAccess,
    { inventory, namespace, warn }: ProbeRun,
): Promise<Api & { failOver(): Promise<void> }> {
    const session = await apiSession(access);
    const servers = serversToFollow(inventory, session);
    if (servers.length > 0)
        warn(
            `the kubeconfig names one control plane, so the API is measured at any ready server; clients that use only ${session.host} fail while it is down`,
        );
    const failOver = () => followReadyServer(session, servers);
    await failOver();
    let sequence = 0;
    const canary = await makeCanary(session, namespace);
    return { session, failOver, canary, kept: keptWrites(), nextSequence: () => (sequence += 1) };
}

interface OpenLanes {
    readonly targets: readonly Target[];
    readonly lanes: readonly OpenLane[];
    readonly watch: WatchCanary | undefined;
    readonly held: readonly HeldSessions[];
}

function openLanes(
    { inventory, plan, deadline }: ProbeRun,
    ingress: readonly HttpTarget[],
    api: Api | undefined,
    recorder: Recorder,
): OpenLanes {
    const readiness = api === undefined ? [] : readinessTargets(inventory, plan);
    const onApi = api === undefined ? [] : apiTargets(plan);
    const watched = onApi.find(({ kind }) => kind === "api-watch");
    const watch =
        api === undefined || watched === undefined
            ? undefined
            : openWatchCanary(watched, api, deadline.milliseconds, recorder);
    const webSockets = ingress.filter(({ protocol }) => protocol === "WebSocket");
    const held = webSockets.map((target) => holdSessions(target, deadline.milliseconds, recorder));
    const lanes = [
        ...ingress.filter((target) => !webSockets.includes(target)).map((target) => httpLane(target, recorder)),
        ...readiness.map((target) => httpLane(target, recorder, api?.session)),
        ...(api === undefined ? [] : onApi.flatMap((target) => apiLane(target, api, recorder, watch))),
    ];
    return { targets: [...ingress, ...onApi, ...readiness], lanes, watch, held };
}

function apiLane(target: Target, api: Api, recorder: Recorder, watch: WatchCanary | undefined): OpenLane[] {
    if (target.kind === "api-read") return [readLane(target, api, recorder)];
    if (target.kind !== "api-write") return [];
    return [writeLane(target, api, recorder, (write) => watch?.written(write))];
}

/**
 * The ingress targets, with their names resolved once, after a check of their certificates, protocols and responses.
 * @param timeout milliseconds
 * @throws ConfigError for an unknown name, a bad certificate, or a status that would fail every request
 */
async function prepareIngress(
    inventory: ClusterInventory,
    plan: ProbePlan,
    timeout: number,
    warn: (line: string) => void,
): Promise<HttpTarget[]> {
    const secureContext = createSecureContext(trusting(plan.ingressCa));
    const prepared = async (endpoint: HttpEndpoint): Promise<HttpEndpoint> => {
        return { ...endpoint, secureContext, lookup: await fixedLookup(endpoint.host) };
    };
    const withHttp2 = new Set<string>();
    for (const application of applicationsOf(plan.ingressUrl, plan.ingressHost)) {
        const endpoint = parseEndpoint(application.url, application.host);
        // If the server is down, assume that it offers HTTP/2. The client falls back to HTTP/1.1 if it does not.
        if (endpoint.secure && (await firstHandshake(await prepared(endpoint), timeout)) !== false)
            withHttp2.add(JSON.stringify(application));
    }
    const planned = ingressTargets(inventory, plan, (application) => withHttp2.has(JSON.stringify(application)));
    const targets = await Promise.all(
        planned.map(async (target) => ({ ...target, endpoint: await prepared(target.endpoint) })),
    );
    const fresh = targets.filter(({ counted, connection }) => counted && connection === "new");
    for (const target of fresh) {
        const warning = await precheckTarget(target, timeout);
        if (warning !== undefined) warn(warning);
    }
    return [...targets, ...(plan.choice?.routes ?? []).map(routeTarget)];
}

type Server = Pick<ApiSession, "host" | "port">;

/**
 * The API servers that the prober may switch between. That is all of them if the kubeconfig names a single server only
 * because the installer sets up no shared endpoint, and otherwise none.
 */
export function serversToFollow(inventory: ClusterInventory, used: Server): Server[] {
    if (!distributionOf(inventory).defaultsToNodeProxies || used.host !== inventory.endpoint.address) return [];
    const servers = inventoryHosts(inventory, "control-plane").map((each) => ({
        host: each.address,
        port: layoutOf(each).apiPort,
    }));
    return servers.length > 1 && servers.some(({ host, port }) => host === used.host && port === used.port)
        ? servers
        : [];
}

/** Points the session at another server if its own is not ready, as the `kubernetes` Service does for new connections. */
export async function followReadyServer(session: ApiSession, servers: readonly Server[]): Promise<void> {
    const isReady = async (server: Server): Promise<boolean> =>
        (await exchange({ ...session, ...server, method: "GET", path: "/readyz" }, false, READY_TIMEOUT_MS)).status ===
        200;
    if (servers.length === 0 || (await isReady(session))) return;
    const ready = await Promise.all(servers.map(isReady));
    Object.assign(session, servers[ready.indexOf(true)]);
}
