import assert from "node:assert/strict";
import { executePlan, rollBackRun } from "../../../maintenance/engine/execution";
import type { World } from "../maintenance/engine/simulation/world";
import { releasedJson } from "./released";
import { afterEachKill, assertNothingRenamed, linesOf, storedRuns, worldAt, worldToRepeat } from "./releasedRuns";

function serviceState({ hosts, drains = {}, ingress, apiDrained }: World) {
    return {
        drains: Object.entries(drains).map(([host, { by, reason, runId }]) => [host, by, reason, runId]),
        cordons: [...hosts.values()].map(({ cordonedBy }) => cordonedBy),
        power: [...hosts.values()].map(({ isOff = false, taintedAt, boots }) => [isOff, taintedAt, boots]),
        certificateYears: [...hosts.values()].map(({ certificatesEnd }) => new Date(certificatesEnd).getUTCFullYear()),
        ingress,
        apiDrained,
    };
}

describe("a run of a released version that drains, renews or undrains a host", () => {
    const { continueRun, finish } = storedRuns();

    for (const name of [
        "drain-0.3.0",
        "drain-surge-4e8aa270",
        "renew-drained-0.3.0",
        "undrain-0.3.0",
        "undrain-fenced-0.4.0",
    ]) {
        const lines = linesOf(name);
        const cluster = releasedJson(`journals/${name}/cluster.json.br`);

        it(`is resumed after a kill in any phase, with the same result: ${name} @simulation`, async () => {
            const expected = serviceState(worldAt(cluster, lines.length - 1));
            await afterEachKill(name, async (world, prefix) => {
                await continueRun(world, prefix, executePlan);
                assert.deepEqual(serviceState(world), expected);
            });
        });

        it(`uses no phase, state or note that has been renamed since: ${name}`, async () => {
            assertNothingRenamed(lines, await continueRun(worldToRepeat(cluster), lines.slice(0, 1), executePlan));
        });
    }

    it("returns the host to service if its drain is aborted before the last phase @simulation", async () => {
        const abort = async (world, prefix) => {
            await finish(world, prefix, rollBackRun);
            assert.deepEqual(world.drains ?? {}, {});
        };
        await afterEachKill(
            "drain-0.3.0",
            abort,
            ({ state, phase, key }) => !["back", "done"].includes(state) && phase !== "hold" && key !== "held",
        );
    });

    it("keeps a fenced host out of service if its undrain is aborted before the uncordon @simulation", () =>
        afterEachKill("undrain-fenced-0.4.0", async (world, prefix) => {
            await continueRun(world, prefix, rollBackRun);
            const isReturned = prefix.some((line) => JSON.parse(line).state === "back");
            assert.deepEqual(
                [world.drains!.cp2?.fence !== undefined, world.hosts.get("cp2")!.cordonedBy !== undefined],
                [!isReturned, !isReturned],
            );
        }));
});
