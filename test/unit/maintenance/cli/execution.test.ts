import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { UPGRADE } from "../../../../maintenance/actions/upgrade/upgrade";
import { executePlan, type Execution } from "../../../../maintenance/engine/execution";
import { plannedHosts, type RunPlan } from "../../../../maintenance/engine/plan";
import { readSettings, writeSettings } from "../../../../maintenance/phases/runSettings";
import { parseEvents } from "../../../../maintenance/probe/maintenanceEvents";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { OLD_RELEASE } from "../../../fakes/sampleReleases";
import { assertNothingLeft } from "../engine/simulation/invariants";
import { stage } from "../engine/simulation/simReleases";
import { SETTINGS } from "../engine/simulation/simSession";
import { idleWorld, type World } from "../engine/simulation/world";
import { failingLaneSources } from "../probe/observe/simLaneSources";
import { type Change, simExecution } from "./simExecution";

const PLAN: RunPlan = {
    steps: [
        { role: "worker", hosts: ["w1"] },
        { role: "load-balancer", hosts: ["lb1"] },
    ],
    skipped: [],
};

function atLastReboot({ ports: { hosts } }: Execution, happen: () => void): void {
    const order = hosts.reboot.bind(hosts);
    hosts.reboot = async (name) => {
        const isTaken = await order(name);
        if (name === plannedHosts(PLAN).at(-1)) happen();
        return isTaken;
    };
}

describe("executing a run", () => {
    let directory: string;
    beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "run-"))));
    afterEach(() => rmSync(directory, { recursive: true }));

    const start = (world: World, change: Change = {}) => simExecution(world, directory, PLAN, change);

    it("does not call the cluster a lost host when a step without hosts fails", async () => {
        const world = idleWorld(sampleInventory());
        stage(world, OLD_RELEASE, OLD_RELEASE);
        const { execution } = await start(world);
        world.hosts.get("cp1")!.upAt = Infinity;
        const plan = { steps: [{ sequence: "cluster", hosts: [] }] };
        await assert.rejects(
            executePlan({ ...execution, action: UPGRADE, plan }),
            /keeps its lock: fix the cause, then run/,
        );
    });

    it("exits with 0, releases the lock, and writes its events for the prober", async () => {
        const world = idleWorld(sampleInventory());
        const { execution, printed } = await start(world);
        assert.equal(await executePlan(execution), 0);
        assert.equal(world.lease?.holder, "");
        assertNothingLeft(world);
        const { phases, unreadableLines } = parseEvents(readFileSync(join(directory, "events.ndjson"), "utf8"));
        assert.equal(unreadableLines, 0);
        assert.ok(
            phases.some(({ host, phase, state }) => host === "lb1" && phase === "reboot" && state === "finished"),
        );
        assert.match(printed().err, /w1: cordon: cordon w1\n[^]*w1: done\n[^]*all hosts of the plan are rebooted/);
        assert.equal(printed().out, "");
    });

    it("reports that it measured nothing without a prober", async () => {
        const { execution, printed } = await start(idleWorld(sampleInventory()));
        await executePlan(execution);
        assert.match(printed().err, /availability was not measured \(--no-probe\)\n$/);
    });

    it("prints the verdict on standard error when standard output is JSON", async () => {
        const { execution, printed } = await start(idleWorld(sampleInventory()), { json: true });
        const startProber = async () => ({ stop: async () => ({ code: 1, summary: "Verdict\n", report: "r.html" }) });
        assert.equal(await executePlan({ ...execution, session: { ...execution.session, startProber } }), 5);
        assert.match(printed().err, /\nVerdict\nquorate: the error budget is exceeded; the report is r.html\n$/);
        assert.doesNotMatch(printed().out, /Verdict/);
    });

    it("prints the verdict and exits with 1 if the prober could not save its report", async () => {
        const { execution, printed } = await start(idleWorld(sampleInventory()));
        const startProber = async () => ({ stop: async () => ({ code: 0, summary: "Verdict\n", unsaved: "ENOSPC" }) });
        assert.equal(await executePlan({ ...execution, session: { ...execution.session, startProber } }), 1);
        assert.equal(printed().out, "Verdict\n");
        assert.match(printed().err, /quorate: ENOSPC\n$/);
    });

    it("resumes with a stored window whose zone is ambiguous, and reports which zone applies", async () => {
        const { execution, printed } = await start(idleWorld(sampleInventory()), { window: "daily 00:00-24:00 BST" });
        assert.equal(await executePlan(execution), 0);
        assert.match(printed().err, /warning: .*BST.*Asia\/Dhaka/);
    });

    it("exits with 4 if the cluster is unhealthy after the last host, and reports why", async () => {
        const world = idleWorld(sampleInventory());
        const { execution, printed } = await start(world);
        atLastReboot(execution, () => (world.hosts.get("w2")!.readyAt = Infinity));
        assert.equal(await executePlan(execution), 4);
        assert.match(
            printed().err,
            /all hosts of the plan are rebooted; the cluster is not healthy afterwards: w2: the node is not Ready .*see `quorate status`/,
        );
        assert.equal(world.lease?.holder, "");
    });

    it("exits with 130 when a signal interrupts the wait after the last host, and waits again when resumed", async () => {
        const world = idleWorld(sampleInventory());
        const { execution, printed } = await start(world);
        atLastReboot(execution, () => {
            world.hosts.get("w2")!.readyAt = Infinity;
            execution.session.stop.request("a signal");
        });
        assert.equal(await executePlan(execution), 130);
        assert.match(
            printed().err,
            /a signal ended the wait for a healthy cluster \(w2: the node is not Ready .*\); nothing is left half done; `quorate resume` continues/,
        );
        assert.equal(world.lease?.holder, "");
        assertNothingLeft(world);

        world.hosts.get("w2")!.readyAt = 0;
        const resumed = await start(world);
        assert.equal(await executePlan(resumed.execution), 0);
        assert.equal(world.hosts.get("lb1")!.boots, 1);
    });

    it("records the cluster's observed state in its events", async () => {
        const { execution } = await start(idleWorld(sampleInventory()));
        await executePlan(execution);
        const { lanes, unreadableLines } = parseEvents(readFileSync(join(directory, "events.ndjson"), "utf8"));
        assert.equal(unreadableLines, 0);
        const seen = lanes.map(({ lane, subject, value }) => `${lane} ${subject}: ${value}`);
        assert.ok(seen.includes("virtual-address 10.89.0.10: lb1"), seen.join("\n"));
        assert.ok(seen.includes("balancer-server lb2/ingress-http/cp3: up"), seen.join("\n"));
        assert.ok(seen.includes("etcd-leader sample: cp1"), seen.join("\n"));
        assert.ok(seen.includes("node w1: Ready"), seen.join("\n"));
    });

    it("continues if the cluster cannot be observed", async () => {
        const world = idleWorld(sampleInventory());
        const { execution } = await start(world, { cluster: { laneSources: () => failingLaneSources } });
        assert.equal(await executePlan(execution), 0);
        const { lanes } = parseEvents(readFileSync(join(directory, "events.ndjson"), "utf8"));
        assert.ok(lanes.length > 0 && lanes.every(({ value }) => value === "no answer"));
    });

    it("prints the same events as data", async () => {
        const { execution, printed } = await start(idleWorld(sampleInventory()), { json: true });
        await executePlan(execution);
        assert.equal(printed().out, readFileSync(join(directory, "events.ndjson"), "utf8"));
    });

    it("keeps the lock and gives advice when a host is stuck (F52)", async () => {
        const world = idleWorld(sampleInventory());
        world.hosts.get("w1")!.trouble = "never-back";
        const { execution } = await start(world);
        await assert.rejects(
            executePlan(execution),
            /w1 failed in phase reboot: .*keeps its lock: fix w1.*quorate resume.*quorate abort.*if w1 is permanently lost, first remove it from the configuration .*quorate unlock --run run-1/,
        );
        assert.match(world.lease?.holder ?? "", /run run-1/);
        assert.equal(world.hosts.get("lb1")!.boots, 0);
    });

    it("releases the lock if a hook before a host fails, since nothing was changed", async () => {
        const world = idleWorld(sampleInventory());
        const { execution, printed } = await start(world, { hookBefore: "exit 3" });
        assert.equal(await executePlan(execution), 4);
        assert.match(
            printed().err,
            /reboot of w1 refused: --hook-before: the command exited with exit status 3; expected 0; .*not rebooted: w1, lb1/,
        );
        assert.equal(world.lease?.holder, "");
        assertNothingLeft(world);
    });

    it("reruns the hook after a host if Ctrl-C interrupted it, since the host is finished", async () => {
        const world = idleWorld(sampleInventory());
        const hookAfter = `echo "$HOST" >>${directory}/hooks; test "$(wc -l <${directory}/hooks)" != 1 || kill -INT $$`;
        const { execution } = await start(world, { hookAfter });
        assert.equal(await executePlan(execution), 0);
        assert.equal(readFileSync(join(directory, "hooks"), "utf8"), "w1\nw1\nlb1\n");
        assert.equal(world.lease?.holder, "");
    });

    it("exits with 130 and no unfinished host when it is interrupted", async () => {
        const world = idleWorld(sampleInventory());
        const { execution, printed } = await start(world, { interrupt: true });
        assert.equal(await executePlan(execution), 130);
        assert.match(printed().err, /nothing is left half done; not rebooted: w1, lb1; `quorate resume` continues/);
        assert.equal(world.lease?.holder, "");
    });

    it("cleans up after an earlier killed attempt even if its prober does not start", async () => {
        const world = idleWorld(sampleInventory());
        world.hosts.get("w1")!.avoided = true;
        world.mirror = "{}";
        const { execution } = await start(world, { probe: true });
        await assert.rejects(executePlan(execution), /^Error: the prober exited with status/);
        assertNothingLeft(world);
        assert.equal(world.lease?.holder, "");
        assert.deepEqual(
            execution.journal.entries.map((entry) => entry.kind === "end" && entry.outcome),
            ["stopped"],
        );
    });
});

describe("a run's settings", () => {
    it("are read back from the journal unchanged", () => {
        const settings = { ...SETTINGS, window: "daily 01:00-04:00 UTC", hookBefore: "true", route: { path: "/" } };
        const read = readSettings(JSON.parse(JSON.stringify(writeSettings(settings))));
        assert.deepEqual(read, settings);
    });

    it("keep their meaning if they were written before --surge existed", () => {
        const { surge: _, ...older } = writeSettings({ ...SETTINGS, surge: true }) as Record<string, unknown>;
        assert.deepEqual(readSettings(older), { ...SETTINGS, surge: false });
    });
});
