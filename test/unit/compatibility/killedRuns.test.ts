import assert from "node:assert/strict";
import { openDrainStore, openPowerStore } from "../../../maintenance/adapters/kubernetes/runRecords";
import { executePlan, rollBackRun } from "../../../maintenance/engine/execution";
import { assertNothingBroken, assertNothingLeft } from "../maintenance/engine/simulation/invariants";
import { Operator } from "../maintenance/rolling/preflight/operator";
import { apiWith } from "./objectStore";
import { lostFields, releasedJson } from "./released";
import { afterEachKill, linesOf, storedRuns, vocabulary, worldAt, worldToRepeat } from "./releasedRuns";
import { addObjects } from "../../fakes/memoryReads";
import { podObject } from "../../fakes/podObjects";

/** A Service with `externalTrafficPolicy: Local` in front of the single replica, and a pod that was pending before. */
function withLocalService(world, ports) {
    addObjects(ports.reads, "v1/pods", [podObject({ name: "pending-0", serves: false })]);
    ports.services.loadBalanced = async () => {
        const pods = [...world.pods.values()].filter(({ owner, readyAt }) => owner === "shop" && readyAt <= world.now);
        const eligible = pods.map(({ node }) => node);
        return [{ name: "default/shop", announcers: [], eligible, localPods: pods.map(({ uid }) => uid) }];
    };
}

describe("a killed run of commit 4e8aa270", () => {
    const { finish, lastOutput } = storedRuns();

    for (const [name, surged] of Object.entries({ "reboot-surge": ["shop"], "reboot-no-surge": [] })) {
        it(`surges a single replica only if its plan did: ${name} @simulation`, () =>
            afterEachKill(`${name}-4e8aa270`, async (world, prefix) => {
                await finish(world, prefix, executePlan);
                assert.deepEqual(
                    world.surges.map(({ owner }) => owner).filter((owner) => world.singles.has(owner)),
                    surged,
                );
            }));
    }

    describe("that has deferred a node's exclusion from a Service", () => {
        const name = "local-service-4e8aa270";
        const runs = storedRuns(withLocalService);

        it("uses no phase, state or note that has been renamed since", async () => {
            const world = worldToRepeat(releasedJson(`journals/${name}/cluster.json.br`));
            const today = vocabulary(await runs.finish(world, linesOf(name).slice(0, 1), executePlan));
            assert.deepEqual(
                vocabulary(linesOf(name)).filter((word) => !today.includes(word)),
                [],
            );
        });

        it("excludes the node before its reboot, after a kill in any phase @simulation", () =>
            afterEachKill(name, async (world, prefix) => {
                const entries = (await runs.finish(world, prefix, executePlan)).map((line) => JSON.parse(line));
                const notes = entries.filter(({ key }) => ["exclusion-deferred", "boot-id"].includes(key));
                assert.deepEqual(
                    notes.map(({ value }) => value),
                    ["true", "false", "0"],
                );
            }));
    });

    describe("that has found wrong power settings", () => {
        const isNoted = ({ key }) => key === "power-mismatch";

        it("returns the host, does not verify it, and names the mismatch @simulation", async () => {
            let kills = 0;
            const resume = async (world, prefix) => {
                await finish(world, prefix, executePlan, 4);
                assert.match(lastOutput(), /w1 is not verified: the power settings of w2 control w1/);
                assert.deepEqual([world.hosts.get("w1").boots, world.power?.w1?.verified], [1, undefined]);
                kills++;
            };
            await afterEachKill("power-mismatch-4e8aa270", resume, isNoted);
            assert.ok(kills > 0);
        });

        it("is aborted after a kill in any phase, and verifies nothing @simulation", () =>
            afterEachKill("power-mismatch-4e8aa270", async (world, prefix) => {
                await finish(world, prefix, rollBackRun);
                assert.equal(world.power?.w1?.verified, undefined);
            }));
    });

    for (const [name, host, command] of [
        ["timer", "w1", "repair --unattended"],
        ["control-plane", "cp2", "repair cp2 --yes"],
    ]) {
        const cluster = releasedJson(`repair/4e8aa270-${name}.json.br`);

        it(`has records that are read with every field: ${command}`, async () => {
            const stages = new Set();
            for (const [entry, configMaps] of cluster.configMaps.entries()) {
                const { api } = apiWith(...configMaps);
                const { drains = {}, power } = cluster.worlds[entry];
                const read = { drains: await openDrainStore(api).read(), power: await openPowerStore(api).read() };
                assert.deepEqual(lostFields({ drains, power }, read), []);
                stages.add(read.drains[host]?.fence.stage);
            }
            assert.deepEqual([...stages], ["declared", "off", "starting", undefined]);
        });

        it(`is finished by the same command, with one power cut: ${command} @simulation`, async () => {
            for (const [entry, { drains }] of cluster.worlds.entries()) {
                if (drains[host] === undefined) continue;
                const operator = new Operator();
                const world = Object.assign(operator.world, worldAt(cluster, entry));
                const { code, text } = await operator.quorate(command).finally(() => operator.close());
                const { powerCuts, boots, isOff, taintedAt, cordonedBy } = world.hosts.get(host);
                assert.deepEqual(
                    [code, world.drains, powerCuts, boots, isOff, taintedAt, cordonedBy],
                    [0, {}, 1, 1, false, undefined, undefined],
                    `killed after change ${entry + 1}: ${text}`,
                );
                assertNothingBroken(world);
                assertNothingLeft(world);
            }
        });
    }
});
