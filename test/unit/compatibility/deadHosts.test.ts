import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import {
    openDrainStore,
    openPowerStore,
    openUnattendedStore,
} from "../../../maintenance/adapters/kubernetes/runRecords";
import { openPowerControl } from "../../../maintenance/adapters/power/powerControl";
import { REPAIR_SCHEDULE } from "../../../maintenance/actions/outOfService/hostToRepair";
import { ABANDONED_BY, markDrained } from "../../../maintenance/ports/drains";
import { isVerified } from "../../../maintenance/ports/power";
import { executePlan, rollBackRun } from "../../../maintenance/engine/execution";
import { FAILED_BEFORE_NOTE } from "../../../maintenance/phases/verify";
import { restoreNotes } from "../../../maintenance/rolling/drainRecord";
import { parseInventory } from "../../../model/inventory";
import { sampleInventory } from "../../fakes/sampleCluster";
import { assertNothingBroken, assertNothingLeft } from "../maintenance/engine/simulation/invariants";
import { Operator } from "../maintenance/rolling/preflight/operator";
import { apiWith } from "./objectStore";
import { lostFields, releasedJson } from "./released";
import { afterEachKill, assertNothingRenamed, linesOf, storedRuns, worldAt } from "./releasedRuns";

describe("what version 0.4.0 stored about dead and stuck hosts", () => {
    const { home, continueRun, finish } = storedRuns();

    describe("in the cluster", () => {
        const [drained, power, unattended] = ["drained", "power", "unattended"].map((name) =>
            releasedJson(`cluster/0.4.0-quorate-${name}.json`),
        );
        const { api } = apiWith(drained, power, unattended);

        it("keeps the hosts fenced or abandoned: quorate-drained", async () => {
            const record = await openDrainStore(api).read();
            assert.deepEqual(lostFields(JSON.parse(drained.data.hosts), record), []);
            assert.deepEqual(
                markDrained(sampleInventory(), record).drained!.map(({ host, by, fence }) => [host, by, fence]),
                [
                    ["w1", ABANDONED_BY, undefined],
                    ["cp2", "ann@bastion", "off"],
                    ["lb2", "ann@bastion", "off"],
                ],
            );
        });

        it("tells undrain --accept-faults which verification has timed out: quorate-drained", async () => {
            const notes = new Map();
            await restoreNotes({
                host: { name: "w1" },
                ports: { drains: openDrainStore(api), hosts: { bootId: async () => "1" } },
                notes: { write: async (key, value) => notes.set(key, value) },
                settings: { settledRuns: [JSON.parse(drained.data.hosts).w1.runId] },
            });
            assert.equal(notes.get(FAILED_BEFORE_NOTE), '["pod network"]');
        });

        it("keeps the same power settings verified: quorate-power", async () => {
            const store = openPowerStore(api);
            const record = await store.read();
            assert.deepEqual(lostFields(JSON.parse(power.data.hosts), record), []);
            const inventory = parseInventory(releasedJson("inventory/0.4.0-power.json"));
            const [agent, optionsFile] = ["fence_ipmilan", "ipmi"].map((name) => path.join(home(), name));
            Object.assign(inventory.hosts.find(({ name }) => name === "w1")!.power!, { agent, optionsFile });
            writeFileSync(agent, "", { mode: 0o755 });
            writeFileSync(optionsFile, "username=admin\npassword=rotated\n");
            assert.ok(await isVerified(openPowerControl(undefined, inventory, store), record, "w1"));
        });

        it("keeps the repair timer's last result: quorate-unattended", async () => {
            const { schedules } = await openUnattendedStore(api).read();
            assert.deepEqual(
                lostFields(JSON.parse(unattended.data["schedule.repair"]), schedules[REPAIR_SCHEDULE]),
                [],
            );
        });
    });

    it("lets the timer finish a repair that was killed after any change, with one power cut @simulation", async () => {
        const cluster = releasedJson("repair-0.4.0.json.br");
        for (const entry of cluster.worlds.keys()) {
            const operator = new Operator();
            const world = Object.assign(operator.world, worldAt(cluster, entry));
            const { code, text } = await operator.quorate("repair --unattended").finally(() => operator.close());
            const { powerCuts, boots, isOff, taintedAt, cordonedBy } = world.hosts.get("w1");
            assert.deepEqual(
                [code, world.drains, powerCuts, boots, isOff, taintedAt, cordonedBy],
                [0, {}, 1, cluster.worlds[0].hosts.w1.boots + 1, false, undefined, undefined],
                `killed after change ${entry + 1}: ${text}`,
            );
            assertNothingBroken(world);
            assertNothingLeft(world);
        }
    });

    describe("as the journal of reboot --verify-power", () => {
        const name = "verify-power-0.4.0";
        const lines = linesOf(name);

        for (const [verb, work] of Object.entries({ resumed: executePlan, aborted: rollBackRun })) {
            it(`is ${verb} after a kill in any phase, and verifies only a power cycle that it saw @simulation`, () =>
                afterEachKill(name, async (world, prefix) => {
                    const host = world.hosts.get("w1")!;
                    const entries = prefix.map((line) => JSON.parse(line));
                    const isCycled = work === executePlan || entries.some(({ state }) => state === "back");
                    const isUnseen = host.boots === 1 && !entries.some(({ key }) => key === "power-verified");
                    await finish(world, prefix, work, isUnseen && work === executePlan ? 4 : 0);
                    assert.deepEqual(
                        [host.boots, host.powerCuts, world.power?.w1?.verified !== undefined],
                        [Number(isCycled), undefined, isCycled && !isUnseen],
                    );
                }));
        }

        it("uses no phase, state or note that has been renamed since", async () => {
            const world = worldAt(releasedJson(`journals/${name}/cluster.json.br`), 0);
            assertNothingRenamed(lines, await finish(world, lines.slice(0, 1), executePlan));
        });
    });

    describe("as the journal of a reboot that stopped at a verification", () => {
        const lines = linesOf("stuck-0.4.0");
        const stoppedWorld = () => worldAt(releasedJson("journals/stuck-0.4.0/cluster.json.br"), lines.length - 1);

        it("is resumed once the host is fixed", async () => {
            const world = stoppedWorld();
            delete world.releases!.hosts.w1!.fault;
            await finish(world, lines, executePlan);
            assert.equal(world.hosts.get("w1")!.boots, 1);
        });

        it("is aborted, and leaves the host drained with what has timed out", async () => {
            const world = stoppedWorld();
            await continueRun(world, lines, rollBackRun, 1);
            const { by, notes } = world.drains!.w1!;
            assert.deepEqual([by, notes["timed-out"]], [ABANDONED_BY, '["pod network"]']);
        });
    });
});
