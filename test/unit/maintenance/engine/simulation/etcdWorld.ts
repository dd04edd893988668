import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { RemoteError, UnreachableError } from "../../../../../maintenance/adapters/ssh/remote";
import { exitCodeOf } from "../../../../../maintenance/base/exitCodes";
import { verifyLock } from "../../../../../maintenance/base/lockGuard";
import type { Io } from "../../../../../maintenance/base/io";
import { onAllHosts } from "../../../../../maintenance/base/concurrently";
import { continueRun } from "../../../../../maintenance/cli/commands/runResume";
import { sessionOf } from "../../../../../maintenance/cli/session";
import { NEEDED_TO_SERVE } from "../../../../../maintenance/ports/certificates";
import { type Drift, lockableHosts, type RecoveryPorts } from "../../../../../maintenance/ports/recoveryPorts";
import { type CarriedOver, lockedCommand, type RestoreLock } from "../../../../../maintenance/ports/restore";
import { type Job, run } from "../../../../../maintenance/engine/run";
import type { MaintenanceCluster, SshCluster } from "../../../../../maintenance/engine/session";
import type { Context } from "../../../../../maintenance/phases/hostScope";
import { Duration } from "../../../../../model/duration";
import { type ClusterInventory, hasApiServer, inventoryNodes } from "../../../../../model/inventory";
import { fakeClock } from "../../../../fakes/fakeClock";
import { fakeIo } from "../../../../fakes/fakeIo";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { Killed } from "./simSession";

/** The etcd cluster to which a data directory belongs. */
export interface Dataset {
    readonly name: string;
    readonly members: Map<string, { id: string; learner: boolean; started: boolean }>;
    alarms: { host: string; alarm: string }[];
    isCarriedOver?: boolean;
}

/** A control plane or etcd host. */
export class EtcdHost {
    isReachable = true;
    lock: RestoreLock | undefined;
    isMarkedDrained = false;
    adopting: string | undefined;
    isRotating = false;
    hasOtherKeys = false;
    hasStagedKeys = false;
    /** External etcd: a snapshot's decrypted database is on this control plane. */
    hasDatabase = false;
    hasExpired = false;
    isCorrupt = false;
    etcdRuns: boolean;
    apiRuns: boolean;
    /** Whether the host's member is blocked from starting. */
    isHeld = false;
    /** Whether a restore blocks its API server from starting. */
    isServerHeld = false;
    /** Its new member runs from quorate's configuration, not from that of its installer. */
    isJoining = false;
    defragmentations = 0;
    endpoints: readonly string[] = [];
    readonly made = new Map<string, Dataset>();
    readonly kept = new Map<string, Dataset | undefined>();
    readonly aside = new Set<string>();

    constructor(
        readonly name: string,
        readonly hasApi: boolean,
        public data: Dataset | undefined,
    ) {
        this.etcdRuns = data !== undefined;
        this.apiRuns = hasApi;
    }
}

const dataset = (name: string, hosts: readonly string[]): Dataset => ({
    name,
    members: new Map(hosts.map((host) => [host, { id: `${name}-${host}`, learner: false, started: true }])),
    alarms: [],
});

export const SNAPSHOT = "sample-0f1e2d3c-20261128T090000Z-cp1";

/** The faults to inject into one quorate process. Changes are counted from 0. */
export interface EtcdFaultPlan {
    readonly killedAt?: { readonly change: number; readonly isMade: boolean };
    /** Called before each change; may throw to fail it. */
    readonly before?: (change: string, signal: () => void) => void;
    readonly io?: Partial<Io>;
    readonly options?: object;
}

/** The control planes and etcd hosts of a cluster, in memory, behind the ports that recovery commands use. */
export class EtcdWorld {
    readonly hosts: Map<string, EtcdHost>;
    readonly members: readonly string[];
    readonly clock = fakeClock();
    readonly apiDrained = new Set<string>();
    readonly apiLost = new Set<string>();
    /** The invariants that were violated. */
    readonly violations: string[] = [];
    /** The changes of all processes so far, except those of the lock. */
    readonly changes: string[] = [];
    leader: string;
    /** The share of the quota that a defragmented database uses. */
    usedShare = 0.1;
    /** The ID of the snapshot's cluster. */
    founding: string;
    /** The Kubernetes version in the snapshot's manifest. */
    snapshotVersion = "v1.36.3";
    /** The version on each control plane that reports one. */
    kubernetes: Record<string, string> = {};
    watchResponse = '{"code":410}';
    secretsWithoutToken = (): Promise<readonly string[]> => Promise.resolve([]);
    componentsWithoutLeader = (): Promise<readonly string[]> => Promise.resolve([]);
    isReconciled = false;
    carried: CarriedOver = { isKnown: true, users: [], jobs: [], unreadable: [] };
    /** Whether a rotation has retired the encryption key of the snapshot. */
    hasRetiredKeys = false;
    /** Configuration drift on any host. A repair clears it, and starts the host's API server. */
    drift: Drift[] = [];
    isEndpointDown = false;
    /** The record of drained hosts, which only a ready API server returns. */
    drains = {};
    /** Whether no API server becomes ready with the data from before a restore. */
    isApiBroken = false;
    private hasRenewedSecrets = false;
    private readonly staged = new Map<string, Dataset>();

    constructor(readonly inventory: ClusterInventory = sampleInventory()) {
        this.members = inventory.etcd.members.map(({ host }) => host);
        const own = dataset("own", this.members);
        const host = (name: string) =>
            new EtcdHost(name, hasApiServer(inventory, name), this.members.includes(name) ? own : undefined);
        this.hosts = new Map(lockableHosts(inventory).map((name) => [name, host(name)]));
        for (const each of this.hosts.values()) each.endpoints = this.members;
        this.leader = this.members[0]!;
        this.founding = inventory.foundingId ?? "";
    }

    host(name: string): EtcdHost {
        return this.hosts.get(name)!;
    }

    /** The cluster that has quorum. */
    get serving(): Dataset | undefined {
        return [...this.hosts.values()]
            .map(({ data }) => data)
            .find((data) => {
                const voters = [...(data?.members ?? [])].filter(([, { learner }]) => !learner);
                return voters.filter(([name]) => this.runs(name, data)).length * 2 > voters.length;
            });
    }

    get locks(): string[] {
        return [...this.hosts.values()].flatMap(({ lock, isReachable }) =>
            lock && isReachable ? [lockedCommand(lock)] : [],
        );
    }

    /** Cuts a host's power. */
    lose(...names: string[]): void {
        for (const name of names)
            Object.assign(this.host(name), { isReachable: false, etcdRuns: false, apiRuns: false });
    }

    /** Cuts a host's power, and records it as fenced. */
    fence(name: string, stage = "off"): void {
        this.lose(name);
        this.drains[name] = { by: "ann", since: "then", reason: "", fence: { stage, method: "agent" } };
    }

    /** Turns a host on, with the data on its disk. */
    boot(name: string): void {
        const host = this.host(name);
        Object.assign(host, { isReachable: true, etcdRuns: !host.isHeld && !!host.data, apiRuns: host.hasApi });
    }

    /** The names of the datasets that have quorum, and the hosts that serve each. */
    get served(): Record<string, string[]> {
        const sets = [...new Set([...this.hosts.values()].flatMap(({ data }) => data ?? []))];
        const running = (data: Dataset) => [...data.members.keys()].filter((name) => this.runs(name, data));
        const quorate = sets.filter((data) => running(data).length * 2 > data.members.size);
        return Object.fromEntries(quorate.map((data) => [data.name, running(data)]));
    }

    private get isApiUp(): boolean {
        return this.serving !== undefined && !(this.isApiBroken && this.serving.name === "own");
    }

    /** Asserts that every reachable host serves this cluster as a voter, and nothing of a run is left. */
    assertHealthy(name: string): void {
        assert.deepEqual(this.violations, []);
        assert.equal(this.serving?.name, name);
        assert.deepEqual(this.locks, []);
        for (const host of [...this.hosts.values()].filter(({ isReachable }) => isReachable)) {
            assert.equal(host.apiRuns, host.hasApi, `API server of ${host.name}`);
            const left = [host.made.size, host.hasOtherKeys, host.isHeld, host.isServerHeld, host.isJoining];
            assert.deepEqual(left, [0, false, false, false, false], host.name);
            if (!this.members.includes(host.name)) continue;
            assert.ok(this.runs(host.name, this.serving), `member of ${host.name}`);
            assert.equal(this.serving.members.get(host.name)?.learner, false);
        }
    }

    /** Runs a job in a new simulated quorate process. */
    run(job: (cluster: SshCluster) => Job<Context>, faultPlan: EtcdFaultPlan = {}) {
        return this.process(faultPlan, (cluster, options, io) => run(job(cluster), sessionOf(options, io)));
    }

    /** Runs `quorate resume` or `quorate abort` from a machine without local state. */
    continue(verb: "resume" | "abort", faultPlan: EtcdFaultPlan = {}) {
        return this.process(faultPlan, (cluster, options, io) => continueRun(cluster, verb, options, io));
    }

    /** Runs one simulated quorate process, and returns its exit status and output. */
    async process(faultPlan: EtcdFaultPlan, work: (cluster: MaintenanceCluster, options, io: Io) => Promise<number>) {
        let signal = (): void => assert.fail("a signal would end the process");
        const environment = { XDG_STATE_HOME: "/dev/null" };
        const { io, printed } = fakeIo({ environment, onInterrupt: (stop) => (signal = stop), ...faultPlan.io });
        const processState = { changes: 0, isDead: false };
        const recovery = this.ports(processState, faultPlan, () => signal());
        const cluster = { inventory: this.inventory, recovery } as MaintenanceCluster;
        const yes = io.ask === undefined;
        const options = {
            cwd: "/",
            json: false,
            timeout: Duration.seconds(1),
            probe: false,
            yes,
            ...faultPlan.options,
        };
        let error = "";
        const code = await (async () => work(cluster, options, io))().catch((thrown: unknown) => {
            if (thrown instanceof TypeError || thrown instanceof assert.AssertionError) throw thrown;
            error = (thrown as Error).message;
            return exitCodeOf(thrown);
        });
        return { code, error, wasKilled: processState.isDead, ...printed() };
    }

    private runs(name: string, data: Dataset | undefined): boolean {
        return this.host(name).etcdRuns && this.host(name).data === data;
    }

    private forbid(isSo: boolean, what: string): void {
        if (isSo) this.violations.push(what);
    }

    private quorate(): Dataset {
        if (this.serving === undefined) throw new Error("no etcd member answers through consensus");
        return this.serving;
    }

    private startMember(host: EtcdHost): void {
        if (host.isHeld || host.data === undefined) return;
        const others = [...this.hosts.values()].filter(
            ({ name, etcdRuns, data }) => etcdRuns && data !== host.data && data?.members.has(name),
        );
        this.forbid(others.length > 0, `${host.name} starts with other data than ${others[0]?.name} runs with`);
        host.etcdRuns = true;
    }

    /** Servers that are started concurrently wait for each other. */
    private async ready(host: EtcdHost): Promise<void> {
        await setImmediate();
        const isMember = this.members.includes(host.name);
        if (this.serving === undefined || (isMember && !host.etcdRuns))
            throw new RemoteError(host.name, "not ready", 1);
    }

    private ports(
        processState: { changes: number; isDead: boolean },
        { killedAt, before }: EtcdFaultPlan,
        signal: () => void,
    ): RecoveryPorts {
        const reach = async (name: unknown) => {
            if (processState.isDead) throw new Killed("killed");
            if (this.hosts.get(name as string)?.isReachable === false)
                throw new UnreachableError(name as string, "no SSH");
            await verifyLock();
            if (processState.isDead) throw new Killed("killed");
            await this.clock.pause(700);
        };
        const read =
            (work: (host: EtcdHost, ...args) => unknown) =>
            async (name?: string, ...args) => {
                await reach(name);
                return work(this.hosts.get(name!)!, ...args);
            };
        const change =
            (what: string, work: (host: EtcdHost, ...args) => unknown = () => undefined, needsHost = true) =>
            async (name?: string, ...args) => {
                await reach(needsHost && name);
                const title = `${what} ${typeof name === "string" ? name : ""}`.trim();
                before?.(title, signal);
                const isLast = killedAt?.change === processState.changes++;
                if (processState.isDead || (isLast && !killedAt.isMade))
                    throw ((processState.isDead = true), new Killed("killed"));
                if (!/^(claim|release)/.test(what)) this.changes.push(title);
                processState.isDead ||= isLast;
                const result = await work(this.hosts.get(name!) ?? name!, ...args);
                if (processState.isDead) throw new Killed("killed");
                return result;
            };
        const storedState = ({ lock: claim, made, kept, adopting, isMarkedDrained, isRotating }: EtcdHost) => ({
            ...(isRotating && { isRotating }),
            ...{ claim, made: [...made.keys()], kept: [...kept.keys()], adopting },
            isDrained: isMarkedDrained || undefined,
        });
        const stage = (host: EtcdHost, id: string, name: string, members: readonly string[]) => {
            if (!this.staged.has(id)) this.staged.set(id, dataset(name, members));
            const first = [...this.staged.get(id)!.members.keys()];
            this.forbid(name === "snapshot" && `${first}` !== `${members}`, `${host.name} stages other members`);
            if (!host.kept.has(id)) host.made.set(id, this.staged.get(id)!);
        };
        const stopped = (host: EtcdHost) =>
            this.forbid(host.etcdRuns, `the data of ${host.name} changes while etcd runs`);
        const remove = (name: string) => {
            const cluster = this.quorate();
            this.forbid(cluster.members.has(name) && this.runs(name, cluster), `${name} is removed while it runs`);
            cluster.members.delete(name);
            cluster.alarms = cluster.alarms.filter(({ host }) => host !== name);
        };
        const followers = () =>
            [...this.quorate().members].flatMap(([name, { learner }]) =>
                name !== this.leader && !learner && this.runs(name, this.serving) ? [name] : [],
            );
        const manifest = () => ({
            ...{
                format: 1,
                name: SNAPSHOT,
                cluster: "sample",
                founding: this.founding,
                caHash: "sha256:0a",
                host: "cp1",
                kubernetes: this.snapshotVersion,
            },
            ...{ takenAt: "2026-11-28T09:00:00Z", database: { revision: 7 }, databaseSha256: "0b", sha256: "0c" },
        });
        const isExisting = this.inventory.installer !== undefined;
        const quota = 400 * 2 ** 20;
        return {
            clock: this.clock,
            drains: async () => {
                const isReady = [...this.hosts.values()].some(({ apiRuns }) => apiRuns) && this.isApiUp;
                return isReady ? this.drains : {};
            },
            lease: () => Promise.resolve(undefined),
            survey: async () => {
                await reach(undefined);
                const hosts = [...this.hosts.values()];
                const down = hosts.filter(({ isReachable }) => !isReachable);
                return {
                    storedState: new Map(
                        hosts.filter((host) => !down.includes(host)).map((host) => [host.name, storedState(host)]),
                    ),
                    failures: new Map(down.map(({ name }) => [name, new UnreachableError(name, "no SSH")])),
                };
            },
            unreadyApiServer: read((host) =>
                host.apiRuns && this.isApiUp && !host.hasExpired ? undefined : "not ready",
            ),
            drift: {
                compare: (name) =>
                    read(() => ({ drift: this.drift.filter(({ host }) => host === name), unknown: [] }))(name),
                reachesApi: read((host) => host.apiRuns && !this.isEndpointDown),
                repair: (name, repaired) =>
                    change("repair", () => {
                        this.drift = this.drift.filter((each) => !repaired.includes(each));
                        if (hasApiServer(this.inventory, name)) this.host(name).apiRuns = true;
                        else this.isEndpointDown = false;
                        return [];
                    })(name),
            },
            memberStatus: read(({ isCorrupt }) => ({ learner: false, leaderId: this.serving && "a", isCorrupt })),
            certificates: {
                onHost: read(({ hasExpired }) => {
                    const notAfter = new Date(this.clock.now().getTime() + (hasExpired ? -1e6 : 1e10));
                    return NEEDED_TO_SERVE.map((path) => ({ path, notAfter, serial: "01" }));
                }),
                prepare: change("prepare"),
                renewInPlace: change("renewInPlace", (host) => (host.hasExpired = false)),
            },
            snapshots: {
                async contents(cluster = "sample") {
                    await reach(undefined);
                    const place = { name: "cp1", host: "cp1", store: "" };
                    return [{ place, snapshots: cluster === "sample" ? [manifest()] : [] }];
                },
                checksum: read(() => "0c"),
                open: read(() => ({
                    ...manifest(),
                    inventory: JSON.stringify(this.inventory),
                    objects: {},
                    uids: {},
                    hasRetiredKeys: this.hasRetiredKeys,
                })),
            },
            balancers: {
                observe: read(() => {
                    const servers = [...this.hosts.values()]
                        .filter(({ hasApi }) => hasApi)
                        .map(({ name: host, apiRuns: up }) => ({
                            ...{
                                host,
                                up,
                                purpose: "api",
                                administrative: this.apiDrained.has(host) ? "drain" : "ready",
                            },
                        }));
                    return [{ balancer: "lb1", unreachable: undefined, servers }];
                }),
                setApi: change(
                    "setApi",
                    ({ name }, state, options) => {
                        this.apiDrained[state === "drain" ? "add" : "delete"](name);
                        if (options?.isLost) this.apiLost.add(name);
                    },
                    false,
                ),
                endApiConnections: change("endApiConnections"),
            },
            etcd: {
                view: read(() => {
                    if ([...this.hosts.values()].every(({ hasExpired }) => hasExpired))
                        throw new Error("certificate has expired");
                    const cluster = this.quorate();
                    if (!this.runs(this.leader, cluster)) this.leader = followers()[0]!;
                    const members = [...cluster.members].map(([host, member]) => ({
                        ...{ host, ...member, unhealthy: this.runs(host, cluster) ? undefined : "no response" },
                    }));
                    return { members, leader: this.leader, alarms: cluster.alarms };
                }),
                moveLeaderAway: change("moveLeaderAway", ({ name }) => {
                    if (this.leader !== name) return;
                    this.leader = followers()[0] ?? assert.fail("no healthy voter can take the leadership");
                }),
                removeMember: change("removeMember", ({ name }) => remove(name), false),
            },
            membership: {
                leadership: read(() => ({ leader: this.leader, successors: followers() })),
                moveLeaderTo: change("moveLeaderTo", ({ name }) => (this.leader = name)),
                remove: change("remove", (member) => remove((member as unknown as { host: string }).host)),
                expect: change("expect", ({ name }) => {
                    const { members } = this.quorate();
                    if (!members.has(name)) members.set(name, { id: `new-${name}`, learner: true, started: false });
                }),
                promote: change("promote", ({ name }) => {
                    if (!this.runs(name, this.quorate())) throw new Error("it has not started yet");
                    this.quorate().members.get(name)!.learner = false;
                }),
            },
            etcdMaintenance: {
                database: read(({ defragmentations }) => {
                    const bytes = defragmentations > 0 ? quota * this.usedShare : quota;
                    // Compaction alone does not reduce the size that counts against etcd's quota.
                    const bytesInUse = this.serving?.alarms.length ? bytes : quota * this.usedShare;
                    return { revision: 9, bytes, bytesInUse, quotaBytes: quota };
                }),
                revisionBefore: read(() => 5),
                fill: read(() => []),
                compact: change("compact"),
                verifyWrite: change("verifyWrite", () =>
                    this.forbid(this.quorate().alarms.length > 0, "a write is refused"),
                ),
                disarm: change("disarm", () => (this.quorate().alarms = [])),
                defragment: change("defragment", (host) => {
                    this.forbid(this.leader === host.name && followers().length > 0, "the leader is defragmented");
                    host.defragmentations++;
                }),
            },
            replacement: {
                storedState: read((host, id) => ({
                    aside: host.aside.has(id),
                    begun: host.aside.has(id) && !host.isHeld,
                })),
                checkDiskSpace: read(() => undefined),
                setDataAside: change("setDataAside", (host, id) => {
                    stopped(host);
                    host.aside.add(id);
                    Object.assign(host, { data: undefined, isHeld: true });
                }),
                begin: change("begin", (host) => {
                    const member = this.quorate().members.get(host.name)!;
                    this.forbid(!member.learner, `${host.name} starts without data under its old ID`);
                    Object.assign(host, { data: this.serving, isHeld: false, isJoining: isExisting });
                    member.started = true;
                    this.startMember(host);
                }),
                finishJoin: change("finishJoin", (host) => {
                    const isVoter = this.quorate().members.get(host.name)?.learner === false;
                    this.forbid(host.isJoining && isVoter, `${host.name} restarts as a voter`);
                    host.isJoining = false;
                }),
            },
            recovery: {
                remains: read(({ data }) => ({ isMember: true, data: data && { size: 1, free: 1000 } })),
                lastEntry: read(() => ({ term: 1, index: 9 })),
                etcdServers: read(({ endpoints }) => endpoints),
                setEtcdServers: change("setEtcdServers", (host, endpoints) => {
                    this.forbid(isExisting, `the installer's manifest is edited on ${host.name}`);
                    host.endpoints = endpoints;
                }),
                startStopped: change("startStopped", (host) => this.startMember(host)),
                saveBinary: change("saveBinary"),
                removeOtherApiServers: change("removeOtherApiServers"),
                makeData: change("replay", (host, id, _, how) => {
                    stopped(host);
                    if (host.isCorrupt && how?.mustBeIntact)
                        throw new RemoteError(host.name, "its etcd member has the alarm CORRUPT", 1);
                    stage(host, id, "recovered", [host.name]);
                }),
            },
            restore: {
                storedState: read(storedState),
                kubernetesVersion: async (host: string) =>
                    this.kubernetes[host] ?? Promise.reject(new Error("no kubeadm")),
                newerThan: () => Promise.reject(new Error("no member responds")),
                claim: change("claim", (host, lock, instead) => {
                    if ([undefined, lock.holder, instead?.holder].includes(host.lock?.holder)) host.lock = lock;
                    return host.lock;
                }),
                release: change("release", (host, lock) => {
                    if (host.lock?.holder === lock.holder)
                        Object.assign(host, {
                            lock: undefined,
                            adopting: undefined,
                            hasStagedKeys: false,
                            hasDatabase: false,
                            isMarkedDrained: false,
                        });
                }),
                markDrained: change("markDrained", (host, isDrained) => (host.isMarkedDrained = isDrained)),
                keepNodes: change("keepNodes", () =>
                    this.forbid(this.serving?.name === "snapshot", "the snapshot's state is saved as the current one"),
                ),
                holdServer: change("holdServer", (host) => (host.isServerHeld = true)),
                carryOver: change("carryOver", () => {
                    this.quorate().isCarriedOver = true;
                    return this.carried;
                }),
                saveOwnObjects: change("saveOwnObjects", (host, id, keysOnly) => {
                    this.forbid(
                        this.hasRetiredKeys && !keysOnly,
                        `${host.name} would overwrite the snapshot's objects`,
                    );
                    this.forbid(!host.hasApi, `${host.name} has no client for the API's objects`);
                    host.adopting = id;
                }),
                stageKeys: change("stageKeys", (host) => (host.hasStagedKeys = true)),
                installKeys: change("installKeys", (host) => {
                    this.forbid(host.apiRuns || !host.hasStagedKeys, `${host.name} cannot install the other keys`);
                    host.hasOtherKeys = true;
                }),
                makeData: change("makeData", (host, { id, place, absent = [] }) => {
                    if (!host.hasApi) this.host(place.host).hasDatabase = true;
                    stage(
                        host,
                        id,
                        "snapshot",
                        this.members.filter((name) => !absent.includes(name)),
                    );
                }),
                deleteDatabase: change("deleteDatabase", (host) => (host.hasDatabase = false)),
                stop: change("stop", (host) => Object.assign(host, { etcdRuns: false, apiRuns: false })),
                stopServer: change("stopServer", (host) => (host.apiRuns = false)),
                exchangeData: change("exchangeData", (host, id) => {
                    stopped(host);
                    if (!host.made.has(id)) return this.forbid(!host.kept.has(id), `${host.name} has no staged data`);
                    // A kubelet may return at any time.
                    const { name, isCarriedOver } = host.made.get(id)!;
                    const free = [...this.hosts.values()].find(
                        (each) => each.hasApi && each.lock && !each.isServerHeld,
                    );
                    this.forbid(
                        name === "snapshot" && !isCarriedOver && free !== undefined,
                        `the API server of ${free?.name} may start with the snapshot's Jobs and users`,
                    );
                    host.kept.set(id, host.data);
                    Object.assign(host, { data: host.made.get(id), isHeld: false, hasOtherKeys: host.adopting === id });
                    host.made.delete(id);
                }),
                rollBackData: change("rollBackData", (host, id) => {
                    if (host.kept.has(id)) {
                        stopped(host);
                        host.data = host.kept.get(id);
                    }
                    for (const each of [host.kept, host.made]) each.delete(id);
                    Object.assign(host, { isHeld: host.data === undefined, hasOtherKeys: false, isServerHeld: false });
                }),
                startEtcd: (hosts) =>
                    onAllHosts(
                        hosts,
                        change("startEtcd", (host) => (this.startMember(host), this.ready(host))),
                    ),
                start: change("start", (host) => {
                    this.startMember(host);
                    Object.assign(host, { apiRuns: host.hasApi, isServerHeld: false });
                    this.forbid(
                        this.serving?.name === "snapshot" && !this.serving.isCarriedOver,
                        `${host.name} serves the snapshot's Jobs and users`,
                    );
                    const isForeign =
                        this.serving?.name === "snapshot" &&
                        (this.hasRetiredKeys || this.founding !== (this.inventory.foundingId ?? ""));
                    const isUnreadable = isForeign && !host.hasOtherKeys && !this.hasRenewedSecrets;
                    this.forbid(host.hasApi && isUnreadable, `${host.name} cannot read the other cluster's Secrets`);
                    return this.ready(host);
                }),
                writeOwnObjects: change("writeOwnObjects", (host, id) =>
                    this.forbid(host.adopting !== id, `${host.name} has nothing to adopt`),
                ),
                renewSecrets: change("renewSecrets", () => (this.hasRenewedSecrets = true)),
                waitForTokens: () => this.secretsWithoutToken(),
                removeKeys: change("removeKeys", (host) => (host.hasOtherKeys = false)),
                settle: change("settle", () => ({
                    nodes: inventoryNodes(this.inventory).map(({ name }) => name),
                    uids: {},
                    watch: this.watchResponse,
                })),
                restoreNodes: change("restoreNodes", () => (this.isReconciled = true)),
                waitForLeaders: () => this.componentsWithoutLeader(),
            },
        } as unknown as RecoveryPorts;
    }
}

/** Runs the job until a change whose name matches, and kills it there. */
export async function killAt(world: EtcdWorld, job: Parameters<EtcdWorld["run"]>[0], change: RegExp): Promise<void> {
    const killedAt = { change: -1, isMade: false };
    let count = 0;
    const before = (title: string) => {
        if (killedAt.change < 0 && change.test(title)) killedAt.change = count;
        count++;
    };
    assert.ok((await world.run(job, { killedAt, before })).wasKilled, `no change matches ${change}`);
}

/** A fault that fails every change whose name matches. */
export function failing(change: RegExp, error: Error = new Error("it failed")): EtcdFaultPlan {
    return {
        before(title) {
            if (change.test(title)) throw error;
        },
    };
}

/** The file of a secret key, for `quorate resume --key`. */
export const KEY_FILE = `${__dirname}/../../../../fixtures/released/snapshot/throwaway.key`;
