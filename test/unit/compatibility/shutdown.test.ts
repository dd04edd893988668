import assert from "node:assert/strict";
import path from "node:path";
import { parseLock } from "../../../maintenance/adapters/host/restoreOutput";
import { readStackOutputs } from "../../../maintenance/adapters/pulumi/stackOutputs";
import { openShutdownStore, savedOutputs } from "../../../maintenance/adapters/shutdownRecord";
import { PoweredWorld } from "../maintenance/engine/simulation/poweredWorld";
import { lostFields, RELEASED, releasedJson, releasedText } from "./released";
import { heldHere, worldAt } from "./releasedRuns";

describe("a cluster that version 0.5.0 has shut down", () => {
    const state = path.join(RELEASED, "shutdown-0.5.0");
    const { formatVersion: _, source, inventory, ...stored } = releasedJson("shutdown-0.5.0/sample/shutdown-0000.json");
    const record = () => openShutdownStore(state, inventory).read();

    it("has a record that is found, read with every field, and stands in for its stack", async () => {
        assert.deepEqual(lostFields(stored, record()), []);
        const outputs = await readStackOutputs({ kind: "file", path: savedOutputs(state, source)! });
        assert.deepEqual(lostFields(inventory, outputs.inventory), []);
    });

    it("is started without its fenced host, and loses the host locks and cordons", async () => {
        const { world, pods } = releasedJson("shutdown-0.5.0/cluster.json.br");
        const { hosts, now, drains } = worldAt({ inventory, worlds: [world] }, 0);
        const cluster = new PoweredWorld();
        Object.assign(cluster.world, { hosts, now, drains });
        Object.assign(cluster, { pods, record: record() });
        const lock = parseLock(releasedText("shutdown-0.5.0/restore"), "cp1")!;
        for (const name of Object.keys(stored.locks))
            cluster.locks.set(name, { ...lock, holder: heldHere(lock.holder) });
        assert.deepEqual([cluster.on, cluster.cordoned.length], [[], 6]);

        const { code, text } = await cluster.quorate("start --yes");
        assert.equal(code, 0, text);
        cluster.assertStarted(["cp2"]);
        assert.deepEqual([cluster.cordoned, cluster.record], [["cp2"], undefined]);
    });
});
