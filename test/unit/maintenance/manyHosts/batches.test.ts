import assert from "node:assert/strict";
import { inventoryWithWorkers } from "../../../fakes/largeCluster";
import { OLD_RELEASE } from "../../../fakes/sampleReleases";
import { stage } from "../engine/simulation/simReleases";
import { assertConsistent, upgradeOf } from "../engine/simulation/simUpgrade";
import { idleWorld } from "../engine/simulation/world";

describe("an upgrade of workers that need no drain", () => {
    /** The batches that a patch upgrade runs, with one pod of `web` on each of these workers. */
    async function batchesOf(
        maxParallelWorkers: number,
        web: string[],
        more = {},
        inventory = inventoryWithWorkers(4),
    ) {
        const world = { ...idleWorld(inventory), ...more };
        for (const node of web) world.pods.set(node, { uid: node, owner: "web", storage: false, node, readyAt: 0 });
        stage(world, OLD_RELEASE, { ...OLD_RELEASE, kubernetes: "1.35.5" });
        const { drive, run } = await upgradeOf(world, { maxParallelWorkers });
        await run();
        assertConsistent(world);
        const marks = drive.entries.filter(({ kind, host }) => kind === "host" && host.startsWith("w"));
        const words = marks.map(({ host, state }) => ({ away: `${host}+`, done: " " })[state] ?? "");
        return words.join("").replaceAll(/\+ +/g, " ").trim();
    }

    it("runs in batches, which need no spare capacity", async () => {
        assert.equal(await batchesOf(2, []), "w1 w2+w3 w4");
        assert.equal(await batchesOf(4, ["w1", "w2"]), "w1 w2+w3+w4");
    });

    it("restarts no more kubelets under a workload than its PDB allows", async () => {
        const budgets = [{ owner: "web", minAvailable: 1 }];
        assert.equal(await batchesOf(4, ["w2", "w3"], { budgets }), "w1 w2+w4 w3");
    });

    it("keeps ingress hosts apart", async () => {
        const { hosts, ...rest } = inventoryWithWorkers(4);
        const inventory = {
            ...rest,
            hosts: hosts.map((host) => ({ ...host, ingress: /^(cp|w[23])/.test(host.name) })),
        };
        assert.equal(await batchesOf(4, [], {}, inventory), "w1 w2+w4 w3");
    });
});
