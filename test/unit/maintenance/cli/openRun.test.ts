import assert from "node:assert/strict";
import { appendFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROLLING_ACTIONS } from "../../../../maintenance/actions/actions";
import { LockHeldError, RefusedError } from "../../../../maintenance/base/errors";
import { workOnRun } from "../../../../maintenance/cli/commands/runResume";
import { findRun } from "../../../../maintenance/rolling/findRun";
import type { NewEntry } from "../../../../maintenance/engine/journal/journal";
import { openJournalFile } from "../../../../maintenance/engine/journal/journalFile";
import { journalPath, makeRunFolder, runsFolder } from "../../../../maintenance/engine/journal/runFolder";
import { writeSettings } from "../../../../maintenance/phases/runSettings";
import { Duration } from "../../../../model/duration";
import { fakeClock } from "../../../fakes/fakeClock";
import { fakeIo } from "../../../fakes/fakeIo";
import { leaseHeldBy } from "../../../fakes/heldLease";
import { inventoryWithHook, sampleInventory } from "../../../fakes/sampleCluster";
import { simCluster } from "./simExecution";
import { random } from "../engine/simulation/random";
import { simPorts } from "../engine/simulation/simPorts";
import { SETTINGS } from "../engine/simulation/simSession";
import { idleWorld } from "../engine/simulation/world";

const STOPPED: NewEntry = { kind: "end", outcome: "stopped", detail: "refused" };
const FINISHED: NewEntry = { kind: "end", outcome: "finished" };
const OPTIONS = { cwd: "/", json: false, timeout: Duration.seconds(1), probe: false };

describe("the run that resume and abort open", () => {
    const { inventory } = idleWorld(sampleInventory());
    let directory: string;
    let runs: string;
    beforeEach(() => {
        directory = mkdtempSync(join(tmpdir(), "state-"));
        runs = runsFolder(inventory.clusterName, { XDG_STATE_HOME: directory });
    });
    afterEach(() => rmSync(directory, { recursive: true }));

    async function write(runId: string, ...entries: NewEntry[]): Promise<void> {
        makeRunFolder(runs, runId);
        const journal = openJournalFile(journalPath(runs, runId), fakeClock());
        const plan = { steps: [], skipped: [] };
        const settings = writeSettings(SETTINGS);
        await journal.append({ kind: "run", runId, action: "reboot", cluster: "sample", plan, settings });
        for (const entry of entries) await journal.append(entry);
        journal.close();
    }

    it("is the newest, unless an older one is named", async () => {
        await write("20261021-220000-aaaa", STOPPED);
        await write("20261121-220000-bbbb", FINISHED);
        assert.throws(
            () => findRun(runs, undefined, ROLLING_ACTIONS),
            /the newest run, 20261121-220000-bbbb, has ended and nothing of it is left to do; write --run ID/,
        );
        assert.equal(findRun(runs, "20261021-220000-aaaa", ROLLING_ACTIONS).runId, "20261021-220000-aaaa");
        await write("20261122-220000-cccc", STOPPED);
        assert.equal(findRun(runs, undefined, ROLLING_ACTIONS).runId, "20261122-220000-cccc");
        // Killed before its first entry.
        makeRunFolder(runs, "20261123-220000-dddd");
        assert.equal(findRun(runs, undefined, ROLLING_ACTIONS).runId, "20261122-220000-cccc");
    });

    it("is refused if it does not exist or has finished", async () => {
        assert.throws(
            () => findRun(runs, undefined, ROLLING_ACTIONS),
            /there is no run in .*; a run can be resumed only on its machine/,
        );
        await write("20261021-220000-aaaa", FINISHED);
        assert.throws(
            () => findRun(runs, "20261021-220000-aaaa", ROLLING_ACTIONS),
            /run 20261021-220000-aaaa has ended/,
        );
        assert.throws(
            () => findRun(runs, "20261021-220000-ffff", ROLLING_ACTIONS),
            /there is no run 20261021-220000-ffff in/,
        );
    });

    it("is refused on a machine without the load balancer hook, and keeps its lock", async () => {
        await write("20261121-220000-aaaa", STOPPED);
        const world = idleWorld(sampleInventory());
        const ports = simPorts(world, random(1), () => undefined);
        const cluster = { ...simCluster(world, ports), inventory: inventoryWithHook(join(directory, "none")) };
        const { io } = fakeIo({ environment: { XDG_STATE_HOME: directory } });
        const resumed = workOnRun(cluster, OPTIONS, io, () => assert.fail("it has gone on"));
        await assert.rejects(resumed, RefusedError);
        assert.equal(world.lease, undefined);
    });

    async function resume(holderPid: number) {
        const runId = "20261121-220000-aaaa";
        await write(runId);
        appendFileSync(journalPath(runs, runId), '{"kind":"host","ti');
        const world = idleWorld(sampleInventory());
        world.lease = leaseHeldBy({ pid: holderPid, runId });
        const { io } = fakeIo({ environment: { XDG_STATE_HOME: directory } });
        const cluster = simCluster(
            world,
            simPorts(world, random(1), () => undefined),
        );
        const text = () => readFileSync(journalPath(runs, runId), "utf8");
        const before = text();
        const ended = workOnRun(cluster, OPTIONS, io, ({ journal }) => {
            journal.close();
            return Promise.resolve(journal.entries.length);
        });
        return { ended, before, text, world };
    }

    it("keeps its journal unchanged while its process is alive", async () => {
        const { ended, before, text, world } = await resume(process.ppid);
        await setImmediate();
        world.lease = { ...world.lease!, resourceVersion: "renewed" };
        await assert.rejects(ended, LockHeldError);
        assert.equal(text(), before);
    });

    it("has the incomplete last line of its journal removed once the lock is acquired", async () => {
        const { ended, before, text } = await resume(process.pid);
        assert.equal(await ended, 1);
        assert.equal(text(), before.slice(0, before.lastIndexOf("\n") + 1));
    });
});
