import assert from "node:assert/strict";
import { executePlan, rollBackRun } from "../../../maintenance/engine/execution";
import { parseEvents } from "../../../maintenance/probe/maintenanceEvents";
import { assertAllBooted } from "../maintenance/engine/simulation/invariants";
import { releasedJson, releasedText } from "./released";
import { afterEachKill, assertNothingRenamed, linesOf, storedRuns, worldAt, worldToRepeat } from "./releasedRuns";

describe("a default reboot that version 0.5.0 started, with batches of workers", function () {
    this.timeout(0);
    const { finish, lastOutput } = storedRuns();
    const name = "batches-0.5.0";
    const lines = linesOf(name);
    const cluster = releasedJson(`journals/${name}/cluster.json.br`);
    const { plan } = JSON.parse(lines[0]!);
    /** The last batch of two stands for the others. */
    const isInBatch = ({ host }) => ["w8", "w9"].includes(host);

    it("uses no phase, state or note that has been renamed since @slow", async () => {
        assertNothingRenamed(lines, await finish(worldToRepeat(cluster), lines.slice(0, 1), executePlan));
    });

    it("is resumed after a kill in any phase of a batch, and reboots every host once @simulation", async () => {
        const resume = async (world, prefix) => {
            await finish(world, prefix, executePlan);
            assertAllBooted(world, plan);
        };
        await afterEachKill(name, resume, isInBatch);
    });

    it("is aborted after a kill in any phase of a batch, and starts no further host @simulation", async () => {
        const abort = async (world, prefix) => {
            await finish(world, prefix, rollBackRun);
            assert.equal(world.hosts.get("w10").boots, 0);
        };
        await afterEachKill(name, abort, isInBatch);
    });

    it("restores the spread of the workloads in its notes if it was killed after the last host", async () => {
        const world = worldAt(cluster, lines.length - 2);
        const nodes = () =>
            new Set([...world.pods.values()].flatMap(({ owner, node }) => (owner === "web" ? node : [])));
        assert.ok(nodes().size < 10);
        await finish(world, lines.slice(0, -1), executePlan);
        assert.equal(nodes().size, 10, lastOutput());
    });

    it("has readable events, which end with the phase restore-spread", () => {
        const { phases, unreadableLines } = parseEvents(releasedText(`journals/${name}/events.ndjson.br`));
        assert.deepEqual([phases.at(-1)?.phase, unreadableLines], ["restore-spread", 0]);
    });
});
