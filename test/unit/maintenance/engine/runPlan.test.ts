import assert from "node:assert/strict";
import { REBOOT, REBOOT_SEQUENCES } from "../../../../maintenance/actions/reboot/reboot";
import { ApiError } from "../../../../maintenance/ports/apiErrors";
import { InterruptedError, LockLostError } from "../../../../maintenance/base/errors";
import type { RunEvent } from "../../../../maintenance/base/runReporter";
import { StopRequest } from "../../../../maintenance/base/stopRequest";
import { parseWindow } from "../../../../maintenance/base/window";
import type { ClusterPorts } from "../../../../maintenance/ports/clusterPorts";
import { guardedPorts } from "../../../../maintenance/rolling/guardedPorts";
import { withHooks } from "../../../../maintenance/rolling/hooks";
import { HostRunFailed } from "../../../../maintenance/engine/hostRun";
import type { Journal, JournalEntry } from "../../../../maintenance/engine/journal/journal";
import { mirroredJournal } from "../../../../maintenance/engine/journal/mirroredJournal";
import type { RunPlan } from "../../../../maintenance/engine/plan";
import { runPlan } from "../../../../maintenance/engine/runPlan";
import type { PlanRun } from "../../../../maintenance/engine/action";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { assertNothingLeft } from "./simulation/invariants";
import { random } from "./simulation/random";
import { simPorts } from "./simulation/simPorts";
import { RUN_ID, SETTINGS } from "./simulation/simSession";
import { idleWorld, type World } from "./simulation/world";

const smallWorld = (): World => idleWorld(sampleInventory());

const plan = (...hosts: string[]): RunPlan => ({
    steps: hosts.map((host) => ({ role: "worker", hosts: [host] })),
    skipped: [],
});

function runOf(world: World, change: Partial<PlanRun> & { plan: RunPlan }) {
    const entries: JournalEntry[] = [];
    const events: RunEvent[] = [];
    const ports = simPorts(world, random(1), () => undefined);
    const journal: Journal = {
        entries,
        append: (entry) => Promise.resolve(void entries.push({ time: "", ...entry } as JournalEntry)),
    };
    const nothing = () => undefined;
    const run: PlanRun = {
        runId: RUN_ID,
        inventory: world.inventory,
        settings: SETTINGS,
        ports,
        journal: mirroredJournal(journal, ports.mirror, {}),
        reporter: {
            event: (event) => void events.push(event),
            observed: nothing,
            hostEnded: nothing,
            line: nothing,
            warn: nothing,
        },
        stop: new StopRequest(),
        action: REBOOT,
        sequences: REBOOT_SEQUENCES,
        window: undefined,
        ...change,
    };
    return { run, entries, events };
}

/** Adds a PDB that never allows an eviction. */
function block(world: World, node: string): World {
    world.pods.set("p", { uid: "p", owner: "app", storage: false, node, readyAt: 0 });
    return { ...world, budgets: [{ owner: "app", minAvailable: 1 }] };
}

const denied = () => Promise.reject(new ApiError(403, 'admission webhook "nodes.example" denied the request', []));

describe("a run of a reboot plan", () => {
    it("rolls back a host whose drain is blocked, and names the PDB (F54)", async () => {
        const world = block(smallWorld(), "w1");
        const { run } = runOf(world, { plan: plan("w1", "w2") });
        const outcome = await runPlan(run);
        assert.ok(outcome.kind === "refused");
        assert.match(outcome.why, /default\/p is blocked by PodDisruptionBudget default\/app/);
        assert.deepEqual(outcome.left, ["w1", "w2"]);
        assertNothingLeft(world);
    });

    it("continues without that host with policy skip, and reports that", async () => {
        const world = block(smallWorld(), "w1");
        const { run } = runOf(world, { plan: plan("w1", "w2"), settings: { ...SETTINGS, policy: "skip" } });
        assert.deepEqual(await runPlan(run), { kind: "finished", skipped: ["w1"], unhealthy: "" });
        assert.deepEqual([world.hosts.get("w1")!.boots, world.hosts.get("w2")!.boots], [0, 1]);
        assertNothingLeft(world);
    });

    it("deletes the pod with policy force", async () => {
        const world = block(smallWorld(), "w1");
        const { run } = runOf(world, { plan: plan("w1"), settings: { ...SETTINGS, policy: "force" } });
        assert.equal((await runPlan(run)).kind, "finished");
        assert.notEqual(world.pods.get("p")!.node, "w1");
    });

    it("leaves a node cordoned if an operator had cordoned it (F55)", async () => {
        const world = smallWorld();
        world.hosts.get("w1")!.cordonedBy = "human";
        const { run } = runOf(world, { plan: plan("w1") });
        assert.equal((await runPlan(run)).kind, "finished");
        assert.equal(world.hosts.get("w1")!.boots, 1);
        assert.equal(world.hosts.get("w1")!.cordonedBy, "human");
    });

    for (const change of ["cordon", "uncordon"] as const) {
        it(`retries if the API refuses to ${change} a node for a while`, async () => {
            const world = smallWorld();
            const { run } = runOf(world, { plan: plan("w1") });
            const taken = run.ports.nodes[change];
            let calls = 0;
            run.ports.nodes[change] = (...args) => (++calls < 4 ? denied() : taken(...args));
            assert.equal((await runPlan(run)).kind, "finished");
            assertNothingLeft(world);
        });
    }

    for (const policy of ["block", "force"] as const) {
        it(`rolls back a host whose cordon is denied by admission, with policy ${policy}`, async () => {
            const world = smallWorld();
            const { run } = runOf(world, { plan: plan("w1"), settings: { ...SETTINGS, policy } });
            run.ports.nodes.cordon = denied;
            const outcome = await runPlan(run);
            assert.ok(outcome.kind === "refused");
            assert.match(outcome.why, /for w1 to be cordoned; last seen: .*webhook "nodes.example" denied/);
            assert.equal(world.hosts.get("w1")!.boots, 0);
            assertNothingLeft(world);
        });
    }

    it("leaves no taint if the API refuses its removal for a while", async () => {
        const world = block(smallWorld(), "w1");
        const { run } = runOf(world, { plan: plan("w1", "w2") });
        const { setAvoided } = run.ports.nodes;
        let calls = 0;
        run.ports.nodes.setAvoided = (names, avoided) =>
            avoided || ++calls > 3 ? setAvoided(names, avoided) : denied();
        assert.equal((await runPlan(run)).kind, "refused");
        assertNothingLeft(world);
    });

    it("continues if nodes may not be tainted", async () => {
        const world = smallWorld();
        const { run } = runOf(world, { plan: plan("w1", "w2") });
        const { setAvoided } = run.ports.nodes;
        run.ports.nodes.setAvoided = (names, avoided) => (avoided ? denied() : setAvoided(names, avoided));
        assert.equal((await runPlan(run)).kind, "finished");
        assertNothingLeft(world);
    });

    it("reports what is unfinished if the lock is lost, and rolls nothing back", async () => {
        const world = smallWorld();
        const { run } = runOf(world, { plan: plan("w1") });
        const ports = guardedPorts(run.ports, (change) =>
            world.hosts.get("w1")!.cordonedBy === undefined
                ? change()
                : Promise.reject(new LockLostError("bob has it")),
        );
        await assert.rejects(runPlan({ ...run, ports }), {
            name: "LockLostError",
            message: /lost: bob has it; this run changes nothing more and leaves half done: w1 in phase [a-z-]+; check/,
        });
        assert.equal(world.hosts.get("w1")!.cordonedBy, RUN_ID);
    });

    it("starts no host outside its window", async () => {
        const world = smallWorld();
        const { run } = runOf(world, { plan: plan("w1", "w2"), window: parseWindow("daily 12:00-12:01 UTC") });
        world.now = Date.parse("2026-11-21T12:00:59Z");
        const outcome = await runPlan(run);
        assert.ok(outcome.kind === "window-closed");
        assert.deepEqual(outcome.left, ["w2"]);
        assertNothingLeft(world);
    });

    it("runs the hooks around each host", async () => {
        const world = smallWorld();
        const calls: string[] = [];
        const sequences = withHooks(REBOOT_SEQUENCES, { before: "out", after: "in" }, (command, { HOST }) => {
            calls.push(`${command} ${HOST} ${world.hosts.get(HOST!)!.boots}`);
            return Promise.resolve();
        });
        const { run } = runOf(world, { plan: plan("w1", "w2"), sequences });
        await runPlan(run);
        assert.deepEqual(calls, ["out w1 0", "in w1 1", "out w2 0", "in w2 1"]);
    });

    it("rolls back a host whose before-hook fails, and reports the hook and how it exited", async () => {
        const world = smallWorld();
        const sequences = withHooks(REBOOT_SEQUENCES, { before: "out", after: undefined }, (_, { HOST }) =>
            HOST === "w2" ? Promise.reject(new Error("the command exited with exit status 3")) : Promise.resolve(),
        );
        const { run } = runOf(world, { plan: plan("w1", "w2"), sequences });
        const outcome = await runPlan(run);
        assert.ok(outcome.kind === "refused");
        assert.match(outcome.why, /^reboot of w2 refused: --hook-before: the command exited with exit status 3; /);
        assert.deepEqual(outcome.left, ["w2"]);
        assert.deepEqual([world.hosts.get("w1")!.boots, world.hosts.get("w2")!.boots], [1, 0]);
        assertNothingLeft(world);
    });

    it("rolls back a host whose before-hook is interrupted", async () => {
        const world = smallWorld();
        const sequences = withHooks(REBOOT_SEQUENCES, { before: "out", after: undefined }, () =>
            Promise.reject(new InterruptedError("the command was terminated by SIGINT")),
        );
        const { run } = runOf(world, { plan: plan("w1"), sequences });
        assert.equal((await runPlan(run)).kind, "interrupted");
        assertNothingLeft(world);
    });

    it("stops at a host whose after-hook fails, which only resume can finish", async () => {
        const sequences = withHooks(REBOOT_SEQUENCES, { before: undefined, after: "in" }, () =>
            Promise.reject(new Error("the command exited with exit status 3")),
        );
        const { run } = runOf(smallWorld(), { plan: plan("w1", "w2"), sequences });
        await assert.rejects(
            runPlan(run),
            (error) =>
                error instanceof HostRunFailed &&
                /^w1 failed in phase hook-after: .*exit status 3$/.test(error.message),
        );
    });

    it("emits each phase's start and end in the format that the prober reads", async () => {
        const { run, events } = runOf(smallWorld(), { plan: plan("w1") });
        await runPlan(run);
        assert.ok(events.length > 10);
        assert.deepEqual(
            events.map(({ state }) => state).filter((state) => state === "failed"),
            [],
        );
        const eventsWith = (wanted: string) => events.filter(({ state }) => state === wanted).map(({ phase }) => phase);
        const phases = eventsWith("started");
        assert.deepEqual([...phases].sort(), eventsWith("finished").sort());
        assert.ok(
            phases.indexOf("cordon") < phases.indexOf("reboot") &&
                phases.indexOf("reboot") < phases.indexOf("uncordon"),
        );
    });

    it("mirrors the journal into the cluster while it runs, and removes that copy at the end", async () => {
        const world = smallWorld();
        const { run } = runOf(world, { plan: plan("w1", "w2") });
        let seen = "";
        const ports = {
            ...run.ports,
            hosts: {
                ...run.ports.hosts,
                reboot: (name: string) => {
                    seen ||= world.mirror ?? "";
                    return run.ports.hosts.reboot(name);
                },
            },
        };
        await runPlan({ ...run, ports });
        assert.match((JSON.parse(seen) as { hosts: { w1: string } }).hosts.w1, /reboot|back|gate-again/);
        assert.equal(world.mirror, undefined);
    });
});

describe("guarded ports", () => {
    it("verify the lock before every change, and before no read", async () => {
        const world = smallWorld();
        const ports = simPorts(world, random(1), () => undefined);
        let calls = 0;
        const guarded = guardedPorts(ports, (change) => {
            calls++;
            return change();
        });
        await guarded.nodes.list();
        await guarded.etcd.view();
        assert.equal(calls, 0);
        const changes: ((ports: ClusterPorts) => Promise<unknown>)[] = [
            ({ nodes }) => nodes.cordon("w1", "r"),
            ({ nodes }) => nodes.uncordon("w1", "r"),
            ({ nodes }) => nodes.setAvoided(["w1"], false),
            ({ pods }) => pods.release({ namespace: "shop", name: "web-1", uid: "1" }, { dryRun: false }),
            ({ balancers }) => balancers.setIngress("cp1", "ready"),
            ({ balancers }) => balancers.setApi("cp1", "ready"),
            ({ balancers }) => balancers.endApiConnections("cp1"),
            ({ virtualAddress }) => virtualAddress.release("lb1", { now: false }),
            ({ virtualAddress }) => virtualAddress.handOver("lb1"),
            ({ etcd }) => etcd.moveLeaderAway("cp1"),
            ({ hosts }) => hosts.startApiServer("cp1"),
            ({ hosts }) => hosts.stopApiServer("cp1", { withIngress: true }),
            ({ hosts }) => hosts.reboot("w1"),
            ({ mirror }) => mirror.write("x"),
            ({ mirror }) => mirror.remove(),
        ];
        for (const change of changes) await change(guarded);
        assert.equal(calls, changes.length);
    });

    it("also fence the changes of ports that are opened for a survey", async () => {
        const ports = simPorts(smallWorld(), random(1), () => undefined);
        const refuse = () => Promise.reject(new Error("the lock was lost"));
        const surveyed = guardedPorts({ ...ports, survey: () => ports }, refuse).survey?.();
        assert.ok(surveyed !== undefined);
        await assert.rejects(surveyed.nodes.setAvoided(["w1"], true), /the lock was lost/);
        assert.notEqual((await surveyed.nodes.list()).length, 0);
    });

    it("treat any method as a change unless it is declared a read", async () => {
        const ports = simPorts(smallWorld(), random(1), () => undefined);
        const balancers = { ...ports.balancers, restart: () => Promise.resolve("restarted") };
        const refuse = () => Promise.reject(new Error("the lock was lost"));
        const guarded = guardedPorts({ ...ports, balancers }, refuse).balancers as typeof balancers;
        await assert.rejects(guarded.restart(), /the lock was lost/);
    });
});
