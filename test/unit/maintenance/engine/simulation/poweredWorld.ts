import assert from "node:assert/strict";
import { RemoteError, UnreachableError } from "../../../../../maintenance/adapters/ssh/remote";
import { exitCodeOf, messageOf } from "../../../../../maintenance/base/exitCodes";
import { verifyLock } from "../../../../../maintenance/base/lockGuard";
import { continueRun } from "../../../../../maintenance/cli/commands/runResume";
import { shutDownCluster, startCluster } from "../../../../../maintenance/cli/commands/runShutdown";
import { program } from "../../../../../maintenance/cli/main";
import { rebootCluster } from "../../../../../maintenance/cli/session";
import { RebootInhibitedError } from "../../../../../maintenance/ports/hosts";
import { lockableHosts } from "../../../../../maintenance/ports/recoveryPorts";
import { fakeIo } from "../../../../fakes/fakeIo";
import { isApiDown } from "./apiOutage";
import { eventPause } from "./eventClock";
import { random } from "./random";
import { shapedWorld } from "./shapedWorld";
import { simPorts } from "./simPorts";
import { boot, withPower } from "./simPower";
import { isApiStopped, isUp } from "./worldRules";
import { memoryReads } from "../../../../fakes/memoryReads";
import { podObject } from "../../../../fakes/podObjects";

const SHUTDOWN_MILLISECONDS = 8000;
const DETACH_MILLISECONDS = 3000;

const COMMANDS = {
    shutdown: shutDownCluster,
    start: startCluster,
    reboot: rebootCluster,
    resume: (cluster, options, io) => continueRun(cluster, "resume", options, io),
    abort: (cluster, options, io) => continueRun(cluster, "abort", options, io),
};

/** A simulated cluster whose hosts can all be off, with a database of three pods, its operator, and an NFS server. */
export class PoweredWorld {
    readonly world;
    readonly locks = new Map();
    /** The changes of all processes so far, each with its time. */
    readonly changes: { what: string; at: number }[] = [];
    /** The record on the operator's machine. */
    record;
    /** The drained hosts, as that machine last saw them. */
    noted;
    /** The nodes whose pods wait for them without a limit. */
    readonly awaited = new Set();
    readonly pods;
    /** PersistentVolumes. */
    readonly volumes = [];
    /** Hosts on which a program inhibits the shutdown. */
    readonly inhibited = new Set();
    /** Workers that went down without graceful node shutdown, so that their pods have kept their emptyDirs. */
    readonly withoutKubelet = new Set();
    /** A webhook that fails closed on Nodes. Its pod is down while all nodes are cordoned after a boot. */
    webhook?: { isExempt: boolean };
    /** Replaces the boot IDs of hosts. */
    readonly bootIds = {};
    /** Workloads that are always broken. */
    readonly faults = [];
    /** Called before each change; may throw to fail it, or return a promise to delay it. */
    before = (_change: string, _signal: () => void): unknown => undefined;
    /** Called whenever an API server would be found ready; true if that check times out instead. */
    stalls = (_check: "readyz" | "connect" | "rbac"): boolean => false;
    private readonly offAt = new Map();

    constructor(shape = "lb1 lb2 cp1* cp2* cp3* w1+ w2+ w3+", { hasBmcs = true } = {}) {
        const world = (this.world = shapedWorld(shape));
        world.pause = eventPause(world);
        world.inventory = { ...world.inventory, snapshotPolicy: {} };
        if (hasBmcs) withPower(world, false);
        const nodes = world.inventory.hosts.filter(({ role }) => /worker|control/.test(role)).slice(-3);
        this.pods = ["db-1", "db-2", "db-3", "nfs-0", "operator"].map((name, index) => {
            const node = nodes[index % nodes.length].name;
            const owner = name.startsWith("db") ? "Cluster.postgresql.cnpg.io/db" : `StatefulSet/${name}`;
            const storage = name !== "operator";
            const fields = {
                namespace: "shop",
                name,
                uid: name,
                owner,
                storage,
                claims: storage ? [`shop/${name}`] : [],
            };
            return { ...fields, node, home: node, graceSeconds: 30, stopSeconds: 5, endsAt: Infinity };
        });
    }

    host(name: string) {
        return this.world.hosts.get(name);
    }

    get on(): string[] {
        this.advance();
        return [...this.world.hosts].filter(([, { isOff }]) => !isOff).map(([name]) => name);
    }

    get cordoned(): string[] {
        return [...this.world.hosts].filter(([, { cordonedBy }]) => cordonedBy).map(([name]) => name);
    }

    /** What was done to whom, for the changes of one kind. */
    did(verb: string): string[] {
        return this.changes.flatMap(({ what }) => (what.startsWith(`${verb} `) ? what.slice(verb.length + 1) : []));
    }

    cutPower(...names: string[]): void {
        for (const name of names) Object.assign(this.host(name), { isOff: true, upAt: Infinity, readyAt: Infinity });
    }

    /** Presses a host's power button after some seconds. */
    pressButton(name: string, seconds = 0): void {
        void this.world.pause(seconds * 1000).then(() => boot(this.world, this.host(name)));
    }

    /** Fences a host, as `quorate fence` does. */
    fence(name: string): void {
        this.cutPower(name);
        Object.assign(this.host(name), { taintedAt: 0, cordonedBy: "fence-run" });
        const fence = { stage: "off", method: "agent" };
        this.world.drains = { ...this.world.drains, [name]: { by: "ann", reason: "", since: "noon", fence } };
    }

    /** Asserts that all hosts but these are up and schedulable, and that nothing of a run is left. */
    assertStarted(off: string[] = []): void {
        const names = [...this.world.hosts.keys()].filter((name) => !off.includes(name));
        assert.deepEqual([this.on, this.world.violations], [names, []]);
        assert.deepEqual(
            this.cordoned.filter((name) => !off.includes(name)),
            [],
        );
        assert.deepEqual(
            [...this.locks.keys()].filter((name) => !off.includes(name)),
            [],
        );
        assert.deepEqual(
            names.filter((name) => isApiStopped(this.world, this.host(name))),
            [],
        );
        assert.deepEqual([...this.awaited], []);
        assert.ok(!this.webhook?.isExempt, "the webhook has its exemption");
    }

    /** Runs a command in a new process. @param killedAt before which change it dies, or after it with `isMade` */
    async quorate(line: string, { killedAt = { change: -1, isMade: false }, ask = undefined } = {}) {
        const [verb, ...args] = line.split(" ");
        let signal;
        const environment = { XDG_STATE_HOME: "/dev/null" };
        const { io, printed } = fakeIo({ environment, onInterrupt: (stop) => (signal = stop), ask });
        const command = program(io).commands.find((each) => each.name() === verb);
        command.parseOptions(args);
        const startedAt = this.world.now;
        let [count, isDead, die] = [0, false, undefined];
        const death = new Promise((resolve) => (die = resolve));
        const never = new Promise(() => undefined);
        const step = async (change?: string) => {
            await verifyLock();
            await this.world.pause(20);
            if (change && !isDead) await this.before(change, () => signal());
            const isLast = change !== undefined && !isDead && count++ === killedAt.change;
            if (isLast) die();
            isDead ||= isLast;
            if (isDead && !(isLast && killedAt.isMade)) await never;
            if (change) this.changes.push({ what: change, at: this.world.now });
            this.advance();
        };
        const cluster = this.cluster(step, () => isDead);
        let error = "";
        const finished = (async () => COMMANDS[verb](cluster, { ...command.opts(), probe: false, startedAt }, io))();
        const code = await Promise.race([death, finished]).catch((thrown) => {
            if (thrown instanceof TypeError || thrown instanceof assert.AssertionError) throw thrown;
            error = messageOf(thrown);
            return exitCodeOf(thrown);
        });
        const [wasKilled, seconds] = [isDead, (this.world.now - startedAt) / 1000];
        isDead = true;
        await this.world.pause(100);
        return { code, wasKilled, seconds, out: printed().out, text: printed().out + printed().err + error };
    }

    private advance(): void {
        const { world } = this;
        for (const [name, at] of this.offAt) if (world.now >= at && this.offAt.delete(name)) this.cutPower(name);
        for (const pod of this.pods) {
            if (pod.node && world.now >= pod.endsAt) Object.assign(pod, { node: undefined, ending: false });
            const home = this.host(pod.home);
            if (!pod.node && !home.cordonedBy && !home.isOff) Object.assign(pod, { node: pod.home, endsAt: Infinity });
        }
    }

    private forbid(isSo, what: string): void {
        if (isSo) this.world.violations.push(what);
    }

    private isAttached(pod): boolean {
        return pod.node !== undefined || this.world.now < pod.endsAt + DETACH_MILLISECONDS;
    }

    private reads() {
        const labelled = (pod) => ({
            ...pod,
            metadata: { ...pod.metadata, labels: { ...pod.metadata.labels, name: pod.metadata.name } },
        });
        const selector = { matchLabels: { name: "db-2" } };
        return memoryReads({
            "v1/pods": () => this.pods.map((pod) => labelled(podObject(pod, pod.spec))),
            "v1/persistentvolumes": this.volumes,
            "policy/v1/poddisruptionbudgets": [
                { metadata: { namespace: "shop", name: "db-primary" }, spec: { selector } },
            ],
        });
    }

    private cluster(step, isDead) {
        const { world } = this;
        const reads = this.reads();
        const { inventory } = world;
        const sim = simPorts(world, random(1), () => undefined);
        const clock = { ...sim.clock, pause: (ms) => (isDead() ? new Promise(() => undefined) : world.pause(ms)) };
        const ssh =
            (verb, work) =>
            async (name, ...args) => {
                await step();
                if (isUp(world, this.host(name)) && verb) await step(`${verb} ${name}`);
                if (!isUp(world, this.host(name))) throw new UnreachableError(name, "no SSH");
                return work(name, ...args);
            };
        const api =
            (verb, work) =>
            async (...args) => {
                await step(verb && `${verb} ${args[0]?.name ?? args[0] ?? ""}`);
                if (isApiDown(world)) throw new Error("the API is down");
                return work(...args);
            };
        const isBlocked = () =>
            this.webhook?.isExempt === false && this.host("w1").boots > 0 && this.cordoned.includes("w1");
        const patch = (verb) =>
            api(verb, (name, run) => {
                if (isBlocked()) throw new Error('failed calling webhook "policy.example.com"');
                const host = this.host(name);
                if (verb === "cordon") host.cordonedBy ??= run;
                else if (host.cordonedBy === run) host.cordonedBy = undefined;
            });
        const running = (...names) => this.pods.filter((pod) => pod.node && names.includes(pod.name));
        const storedState = ssh("", (name) => ({ claim: this.locks.get(name), made: [], kept: [] }));
        const ports = {
            ...sim,
            clock,
            hosts: { ...sim.hosts, hostLock: async (name) => (await storedState(name)).claim },
            nodes: {
                ...sim.nodes,
                list: (how) =>
                    this.stalls("rbac") ? Promise.reject(new Error("nodes is forbidden")) : sim.nodes.list(how),
                cordon: patch("cordon"),
                uncordon: patch("uncordon"),
                volumesAttached: api("", (_, claims) =>
                    claims.filter((claim) => this.isAttached(this.pods.find(({ claims }) => claims.includes(claim)))),
                ),
            },
            reads: { ...reads, list: api("", reads.list) },
            pods: {
                delete: api("delete", ({ name }) => {
                    const pod = this.pods.find((each) => each.name === name);
                    const isLive = (other) => other.name !== name && !this.host(other.home).isOff;
                    const nodes = [...world.hosts.values()].filter(({ hasNode }) => hasNode);
                    this.forbid(
                        nodes.some(({ cordonedBy }) => !cordonedBy),
                        `${name} is deleted before the cordon`,
                    );
                    this.forbid(name === "db-2" && running("operator").some(isLive), "a replica is promoted");
                    this.forbid(
                        /^db-[13]/.test(name) && running("db-2").some(isLive),
                        "the primary has writes that a replica lacks",
                    );
                    this.forbid(
                        name === "nfs-0" && this.pods.filter(isLive).some((each) => this.isAttached(each)),
                        "NFS stops while in use",
                    );
                    Object.assign(pod, { ending: true, endsAt: world.now + pod.stopSeconds * 1000 });
                }),
            },
            infrastructurePods: api("", () => ({
                storage: new Set(["nfs-0"]),
                webhooks: new Map([["operator", ["postgresql.cnpg.io"]]]),
            })),
            workloadFaults: api("", () => [
                ...this.pods
                    .filter(({ node }) => !node)
                    .map(({ name }) => ({ node: "", key: name, ready: 0, text: `${name} is not scheduled` })),
                ...this.faults,
            ]),
            exemptFromWebhooks: async () =>
                isBlocked() ? api("exempt", () => ((this.webhook.isExempt = true), ["policy.example.com"]))() : [],
            waitForNodes: api("keep", (nodes) => (nodes.forEach((node) => this.awaited.add(node)), [])),
            stopWaitingForNodes: api("limit", () => (this.awaited.clear(), [])),
            restoreWebhooks: api("restore-webhooks", () => this.webhook && (this.webhook.isExempt = false)),
        };
        const machines = {
            status: async (name) => (await step(), sim.power.status(name)),
            on: async (name) => {
                if ((await machines.status(name)) === "on") return;
                await step(`on ${name}`);
                boot(world, this.host(this.host(name).host.power.options.ip));
            },
            bootId: ssh("", (name) => this.bootIds[name] ?? String(this.host(name).boots)),
            unreadyApiServer: ssh(
                "",
                async (name) =>
                    (await sim.hosts.unreadyApiServer(name)) || (this.stalls("readyz") ? "timed out" : undefined),
            ),
            stopApiServer: ssh("stop", (name) => void (this.host(name).apiStoppedAt = world.now)),
            powerOff: ssh("poweroff", (name, isForced, stopsKubelet) => {
                if (this.inhibited.has(name) && !isForced) throw new RebootInhibitedError("dpkg");
                if (world.drains?.[name] && this.did("on").includes(name)) return this.cutPower(name);
                if (stopsKubelet) this.withoutKubelet.add(name);
                const pod = this.pods.find(({ node }) => node === name && !stopsKubelet);
                this.forbid(pod, `${name} goes down with ${pod?.name}`);
                this.forbid(!isApiDown(world), `${name} goes down while the API is up`);
                const workers = this.on.filter((other) => other.startsWith("w") && !this.host(other).isMember);
                this.forbid(!name.startsWith("w") && workers.length > 0, `${name} goes down before the workers`);
                if (!this.offAt.has(name)) this.offAt.set(name, world.now + SHUTDOWN_MILLISECONDS);
            }),
            resume: ssh("", (name) => {
                if (this.offAt.has(name)) throw new RemoteError(name, "it is shutting down");
                this.host(name).apiStoppedAt = undefined;
            }),
        };
        const recovery = {
            clock,
            lease: async () => undefined,
            snapshots: { create: api("snapshot", () => "sample-1") },
            async survey() {
                const hosts = lockableHosts(inventory);
                const found = await Promise.all(hosts.map((name) => storedState(name).catch((error) => error)));
                const entries = (isError) =>
                    new Map(
                        hosts
                            .map((name, index) => [name, found[index]])
                            .filter(([, each]) => each instanceof Error === isError),
                    );
                return { storedState: entries(false), failures: entries(true) };
            },
            restore: {
                storedState,
                claim: ssh("claim", (name, lock, instead) => {
                    if ([undefined, instead?.holder].includes(this.locks.get(name)?.holder)) this.locks.set(name, lock);
                    return this.locks.get(name);
                }),
                release: ssh(
                    "release",
                    (name, lock) => this.locks.get(name)?.holder === lock.holder && this.locks.delete(name),
                ),
            },
        };
        const inUse = (used) => ({
            ...ports,
            balancers: {
                observe: async () =>
                    (await sim.balancers.observe()).filter(({ balancer }) => !used.outOfService?.includes(balancer)),
            },
        });
        return {
            inventory,
            recovery,
            machines,
            ports: () => ports,
            record: {
                read: () => this.record,
                write: (record) => (this.record = record),
                remove: () => (this.record = undefined),
                lastOutOfService: () => this.noted,
            },
            connect: async () => (await step(), isApiDown(world) || this.stalls("connect") ? undefined : inUse),
        };
    }
}
