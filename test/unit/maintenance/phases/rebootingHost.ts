import { REBOOT } from "../../../../maintenance/actions/reboot/reboot";
import { EvictionQueues } from "../../../../maintenance/drain/evictions/evictionQueues";
import type { ServerView } from "../../../../maintenance/ports/balancers";
import type { ClusterPorts } from "../../../../maintenance/ports/clusterPorts";
import type { NodeLocalPods } from "../../../../maintenance/ports/nodes";
import type { EvictablePod, EvictionResult } from "../../../../maintenance/ports/pods";
import type { StopOptions } from "../../../../maintenance/ports/hosts";
import type { Report } from "../../../../maintenance/ports/report";
import type { DrainPolicy, HostScope } from "../../../../maintenance/phases/hostScope";
import { UnreachableError } from "../../../../maintenance/adapters/ssh/remote";
import type { Clock } from "../../../../maintenance/base/clock";
import { Duration } from "../../../../model/duration";
import { fakeClock } from "../../../fakes/fakeClock";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { memoryReads } from "../../../fakes/memoryReads";
import type { ListFilter } from "../../../../maintenance/ports/clusterReads";
import { podObject, ownerObject } from "../../../fakes/podObjects";

/**
 * A fake host during a reboot. Its ports respond from public fields, and record each call. A field that lists responses
 * is consumed from the front, and its last value repeats.
 */
export class RebootingHost {
    readonly done: string[] = [];
    readonly warnings: string[] = [];
    readonly reports: string[] = [];
    readonly notes = new Map<string, string>();
    clock: Clock = fakeClock();
    policy: DrainPolicy = "block";
    /** Shared with the hosts of the same batch. */
    ownerTurns = new EvictionQueues();
    takeAddressBack = false;
    isOut = true;
    /** Whether the host acknowledges each reboot command. An error makes the command fail. */
    orders: (boolean | Error)[] = [true];
    /** The responses to successive boot ID queries. Undefined means no response. */
    bootIds: (string | undefined)[] = ["b-1"];
    /** The session counts at successive queries. */
    sessions = [0];
    /** The API connections that never become idle. */
    apiConnections = 0;
    pods: EvictablePod[] = [];
    /** Errors for the next queries of its pods. */
    readonly podFailures: Error[] = [];
    /** The result of each eviction attempt. An error makes it fail. */
    evictions: (pod: EvictablePod, attempt: number) => EvictionResult | Error = () => ({ kind: "evicted" });
    /** Why a pod cannot be deleted, if so. */
    deletions: (pod: EvictablePod) => Error | undefined = () => undefined;
    /** The UIDs of pods that never terminate, although their eviction was granted. */
    readonly endless = new Set<string>();
    /** The replicas that each Deployment and StatefulSet wants. Those that are not among `pods` run elsewhere. */
    replicas = 2;
    /** How many pods of an owner, such as `Deployment/web`, are not ready now. Its status does not show that yet. */
    missing: (owner: string) => number = () => 0;
    /** How many pods of an owner its status counts as unavailable. */
    unavailable: (owner: string) => number = () => 0;
    /** Its pods and their owners. */
    readonly reads = memoryReads({
        "v1/pods": (where) => this.podObjects(where),
        "apps/v1/deployments": ({ name }) => [this.ownerObject("Deployment", name)],
        "apps/v1/statefulsets": ({ name }) => [this.ownerObject("StatefulSet", name)],
    });
    /** The PVCs with an attached volume, at successive polls. */
    volumes: string[][] = [[]];
    nodeBootId = "b-1";
    nodeReady = true;
    /** The node's taints, at successive polls. */
    taints: string[][] = [[]];
    /** The DaemonSet pods that the shutdown has terminated, at successive polls. An error makes the poll fail. */
    ended: (string[] | Error)[] = [[]];
    /** The pods that ran before the reboot and are still missing, at successive polls. */
    absent: string[][] = [[]];
    nodeLocalPods: NodeLocalPods = { daemonSets: [], staticPods: [], containers: [] };
    /** The expected pods that were passed to the last query for unready pods. */
    expectedPods: NodeLocalPods | undefined;
    unready: string[][] = [[]];
    /** Errors for the next queries of etcd's leader. */
    readonly etcdFailures: Error[] = [];
    memberUnhealthy: (string | undefined)[] = [undefined];
    /** The VIP's owner at successive queries. Undefined means none. */
    owners: (string | undefined)[] = ["lb1"];
    unserved: string[][] = [[]];
    proofs = [true];
    private readonly attempts = new Map<string, number>();

    constructor(readonly name: string) {}

    get scope(): HostScope {
        const inventory = sampleInventory();
        const limit = Duration.seconds(60);
        return {
            host: inventory.hosts.find(({ name }) => name === this.name)!,
            batch: [this.name],
            owners: this.ownerTurns,
            gates: {},
            inventory,
            runId: "run-1",
            settings: {
                policy: this.policy,
                takeAddressBack: this.takeAddressBack,
                surge: true,
                disposable: ["*/*"],
                deadlines: { sessions: limit, drain: limit, volumes: limit, boot: limit, ready: limit },
            },
            ports: this.ports(),
            notes: {
                read: (key) => this.notes.get(key),
                write: (key, value) => {
                    this.done.push(`note ${key}`);
                    this.notes.set(key, value);
                    return Promise.resolve();
                },
            },
            progress: { report: (line) => this.reports.push(line), warn: (line) => this.warnings.push(line) },
            passedGate: () => undefined,
            confirmOut: () => Promise.resolve(this.isOut),
            action: REBOOT,
        };
    }

    pod(name: string, change: Partial<EvictablePod> = {}): EvictablePod {
        const requests = { cpu: 0, memory: 0 };
        const pod = {
            namespace: "shop",
            name,
            uid: name,
            node: this.name,
            owner: "",
            storage: false,
            claims: [],
            toleratesCordon: false,
            started: true,
            ending: false,
            graceSeconds: 0,
            serves: true,
            requests,
            ...change,
        };
        this.pods.push(pod);
        return pod;
    }

    private podObjects({ node, labels }: ListFilter): object[] {
        const failure = node === this.name ? this.podFailures.shift() : undefined;
        if (failure !== undefined) throw failure;
        if (labels?.matchLabels === undefined) return this.pods.map((pod) => podObject(pod));
        const own = this.pods.filter(({ owner }) => owner.endsWith(`/${labels.matchLabels.app}`));
        const owner = own[0]?.owner ?? `Deployment/${labels.matchLabels.app}`;
        const ready = Array.from({ length: this.replicas - this.missing(owner) }, (_, index) => own[index]?.name);
        return ready.map((name, index) => podObject({ name: name ?? `elsewhere-${index}`, owner }));
    }

    private ownerObject(kind: string, name: string): object {
        return ownerObject(name, this.replicas, this.replicas - this.unavailable(`${kind}/${name}`));
    }

    private act(what: string): Promise<void> {
        this.done.push(what);
        return Promise.resolve();
    }

    /** Records an action, and also reports it as progress. */
    private record(report: Report | undefined, what: string): Promise<void> {
        report?.(what);
        return this.act(what);
    }

    private ports(): ClusterPorts {
        const proof = () => Promise.resolve({ passed: next(this.proofs) ?? false, seen: "an answer" });
        const server = (sessions: number): ServerView => ({
            balancer: "lb1",
            purpose: "ingress",
            backend: "ingress-http",
            host: this.name,
            administrative: "ready",
            up: true,
            sessions,
        });
        const ports = {
            clock: this.clock,
            balancers: {
                unserved: () => Promise.resolve(next(this.unserved)),
                setIngress: (host: string, state: string) => this.act(`${host} ${state}`),
                setApi: (host: string, state: string) => this.act(`API server ${host} ${state}`),
                endApiConnections: (host: string) => {
                    this.done.push(`end API connections ${host}`);
                    return Promise.resolve(this.apiConnections);
                },
                endIngressConnections: (host: string) => this.act(`end ingress connections ${host}`),
                ingressServers: () => Promise.resolve([server(next(this.sessions) ?? 0)]),
                observe: () => Promise.resolve([]),
            },
            nodes: {
                cordon: (name: string, run: string) => this.act(`cordon ${name} ${run}`),
                uncordon: (name: string, run: string) => this.act(`uncordon ${name} ${run}`),
                volumesAttached: (_: string, claims: readonly string[]) =>
                    Promise.resolve(next(this.volumes)?.filter((claim) => claims.includes(claim))),
                removeEnded: () => {
                    const ended = next(this.ended);
                    return ended instanceof Error ? Promise.reject(ended) : Promise.resolve(ended);
                },
                nodeLocalPods: () => Promise.resolve(this.nodeLocalPods),
                node: () =>
                    Promise.resolve({
                        bootId: this.nodeBootId,
                        ready: this.nodeReady,
                        notReadyReason: "starting",
                        notReadyTaints: next(this.taints),
                    }),
                missingLocalPods: () => Promise.resolve(next(this.absent)),
                unreadyLocalPods: (_: string, before: NodeLocalPods | undefined) => {
                    this.expectedPods = before;
                    return Promise.resolve(next(this.unready));
                },
            },
            reads: this.reads,
            pods: {
                evict: (pod: EvictablePod) => {
                    const result = this.evict(pod);
                    return result instanceof Error ? Promise.reject(result) : Promise.resolve(result);
                },
                delete: (pod: EvictablePod) => {
                    const failure = this.deletions(pod);
                    if (failure !== undefined) return Promise.reject(failure);
                    this.pods = this.pods.filter(({ uid }) => uid !== pod.uid);
                    return this.act(`delete ${pod.name}`);
                },
                tryCreate: () => Promise.resolve(undefined),
                removeHolds: () => Promise.resolve(),
            },
            proxies: { list: () => Promise.resolve([]) },
            services: { movableIngress: () => Promise.resolve([]), loadBalanced: () => Promise.resolve([]) },
            etcd: {
                moveLeaderAway: (host: string) => {
                    const failure = this.etcdFailures.shift();
                    return failure === undefined ? this.act(`leader away from ${host}`) : Promise.reject(failure);
                },
                view: async () => ({
                    members: [
                        { host: this.name, unhealthy: next(this.memberUnhealthy) },
                        ...["peer1", "peer2"].map((host) => ({ host, started: true, unhealthy: undefined })),
                    ],
                }),
            },
            hosts: {
                bootId: () => {
                    const bootId = next(this.bootIds);
                    if (bootId === undefined) return Promise.reject(new UnreachableError(this.name, "no SSH"));
                    return Promise.resolve(bootId);
                },
                reboot: (host: string) => {
                    this.done.push(`reboot ${host}`);
                    const answer = next(this.orders);
                    return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
                },
                stopApiServer: (host: string, { report }: StopOptions) =>
                    this.record(report, `stop API server ${host}`),
                startApiServer: (host: string, report?: Report) => this.record(report, `start API server ${host}`),
                podNetworkCheck: proof,
                ingressCheck: proof,
            },
            virtualAddress: {
                owners: () => Promise.resolve([next(this.owners) ?? []].flat()),
                handOver: (from: string, report?: Report) => {
                    this.owners = ["lb2"];
                    return this.record(report, `hand over from ${from}`);
                },
                release: (host: string, { now, report }: { now: boolean; report?: Report }) =>
                    this.record(report, `release ${host} ${now ? "now" : "later"}`),
            },
        };
        return ports as unknown as ClusterPorts;
    }

    private evict(pod: EvictablePod): EvictionResult | Error {
        const attempt = (this.attempts.get(pod.uid) ?? 0) + 1;
        this.attempts.set(pod.uid, attempt);
        const result = this.evictions(pod, attempt);
        if (!(result instanceof Error) && (result.kind === "evicted" || result.kind === "gone")) {
            this.pods = this.pods.filter(({ uid }) => uid !== pod.uid || this.endless.has(uid));
            this.done.push(`evict ${pod.name}`);
        }
        return result;
    }
}

/** Takes the first value of a list. The last one repeats. */
function next<T>(answers: T[]): T | undefined {
    return answers.length > 1 ? answers.shift() : answers[0];
}
