import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { EXIT, exitCodeOf } from "../../../../maintenance/base/exitCodes";
import { holderText } from "../../../../maintenance/ports/runStore";
import { executePlan, rollBackRun } from "../../../../maintenance/engine/execution";
import type { RunPlan } from "../../../../maintenance/engine/plan";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { simExecution } from "./simExecution";
import { assertNothingLeft } from "../engine/simulation/invariants";
import { idleWorld, type World } from "../engine/simulation/world";

const PLAN: RunPlan = {
    steps: [
        { role: "worker", hosts: ["w1", "w2"] },
        { role: "worker", hosts: ["w3"] },
        { role: "control-plane", hosts: ["cp1"] },
    ],
    skipped: [],
};

const taintedHosts = (world: World) =>
    [...world.hosts.values()].filter(({ avoided }) => avoided).map(({ host }) => host.name);

describe("quorate abort", () => {
    let directory: string;
    let world: World;
    const open = async () => (await simExecution(world, directory, PLAN)).execution;
    /** w1 does not come back from its reboot. */
    beforeEach(async () => {
        directory = mkdtempSync(join(tmpdir(), "run-"));
        world = idleWorld(sampleInventory());
        world.hosts.get("w1")!.trouble = "never-back";
        await assert.rejects(executePlan(await open()), /w1 failed in phase reboot/);
    });
    afterEach(() => rmSync(directory, { recursive: true }));

    it("of a run with a dead host leaves no taint, records the host as drained, and releases the lock", async () => {
        assert.deepEqual(taintedHosts(world), ["cp1", "w1", "w2", "w3"]);
        const { execution, printed } = await simExecution(world, directory, PLAN);
        assert.equal(await rollBackRun(execution), EXIT.failed);
        assert.match(printed().err, /its lock is released; w1 failed in phase reboot: .*`quorate undrain w1`/);
        assert.deepEqual(taintedHosts(world), []);
        assert.deepEqual([Object.keys(world.drains), world.lease?.holder], [["w1"], ""]);
    });

    it("by a timer keeps the lock for a dead host, and gives advice in case the host is permanently lost", async () => {
        const execution = await open();
        await assert.rejects(
            rollBackRun({ ...execution, session: { ...execution.session, supervisor: { fail() {} } } }),
            /w1 failed in phase reboot: .*keeps its lock: fix w1, then run `quorate abort` again; if w1 is permanently lost, first remove it from the configuration .*`quorate unlock --run run-1`/,
        );
        assert.deepEqual([taintedHosts(world), world.drains], [[], undefined]);
        assert.match(world.lease?.holder ?? "", /run run-1$/);
    });

    it("continues if its prober cannot start", async () => {
        const { execution, printed } = await simExecution(world, directory, PLAN);
        const startProber = () => Promise.reject(new Error("the route is down"));
        await rollBackRun({ ...execution, session: { ...execution.session, startProber } });
        assert.match(printed().err, /aborting without the prober: the route is down/);
        assert.equal(world.lease?.holder, "");
    });

    it("skips hosts that are no longer in the configuration", async () => {
        const { inventory } = world;
        const hosts = inventory.hosts.filter(({ name }) => name !== "w1");
        world = { ...world, inventory: { ...inventory, hosts } };
        const { execution, printed } = await simExecution(world, directory, PLAN);
        assert.equal(await rollBackRun(execution), EXIT.ok);
        assert.match(printed().err, /w1: skipped: it is no longer in the configuration\n[^]*run run-1 is aborted/);
        world.hosts.delete("w1");
        assertNothingLeft(world);
        assert.equal(world.lease?.holder, "");
    });

    it("exits with 75 if its lock was lost, and sends no notification that it stopped", async () => {
        const { execution, printed } = await simExecution(world, directory, PLAN);
        world.now += 200_000;
        const holder = holderText({ user: "bob", machine: "laptop", pid: 12, runId: "run-2" });
        world.lease = { ...world.lease!, holder, resourceVersion: "thief" };
        const error: unknown = await rollBackRun(execution).catch((thrown: unknown) => thrown);
        assert.match(String(error), /bob@laptop pid 12 run run-2 has it now/);
        assert.equal(exitCodeOf(error), EXIT.locked);
        assert.doesNotMatch(printed().err, /the lock was lost/);
        assert.deepEqual(taintedHosts(world), ["cp1", "w1", "w2", "w3"]);
    });
});
