import assert from "node:assert/strict";
import { readInventoryRecord } from "../../../maintenance/adapters/kubernetes/inventoryRecord";
import { openRunLease } from "../../../maintenance/adapters/kubernetes/runRecords";
import { executePlan, rollBackRun } from "../../../maintenance/engine/execution";
import { clusterObjects, stage } from "../maintenance/engine/simulation/simReleases";
import { assertConsistent, hostsWith } from "../maintenance/engine/simulation/simUpgrade";
import { idleWorld, type World } from "../maintenance/engine/simulation/world";
import { apiWith } from "./objectStore";
import { releasedJson, releasedNames } from "./released";
import { afterEachKill, assertNothingRenamed, heldHere, linesOf, storedRuns, worldAt } from "./releasedRuns";

function assertUpgraded(world: World, { settings }): void {
    const { staged, hosts, recorded, images, kubeadm } = world.releases!;
    assertConsistent(world);
    for (const [name, { from, reboot }] of Object.entries(settings.upgrade.hosts)) {
        if (from) assert.equal(hosts[name]!.files, staged, `files of ${name}`);
        assert.equal(world.hosts.get(name)!.boots, reboot === "always" ? 1 : 0, `boots of ${name}`);
    }
    if (kubeadm) {
        assert.equal(recorded.kubernetes, staged.kubernetes);
        assert.deepEqual(images, {
            "kube-proxy": "mirror:5000/kube-proxy:v1.36.3",
            coredns: "mirror:5000/coredns:v1.14.2",
        });
    } else assert.deepEqual({ recorded, images }, clusterObjects(world, staged));
}

describe("an upgrade that the released version started", function () {
    this.timeout(0);
    const { finish } = storedRuns();

    describe("on real hosts, killed after the first cordon", () => {
        const lines = linesOf("lab-upgrade");
        const firstEntry = JSON.parse(lines[0]!);

        /** The stored inventory and Lease, with simulated hosts in the state that the journal describes. */
        async function stoppedWorld(): Promise<World> {
            const { api } = apiWith(
                ...["quorate-inventory", "lease"].map((name) => releasedJson(`journals/lab-upgrade/${name}.json`)),
            );
            const world = idleWorld(await readInventoryRecord(api));
            const [name] = firstEntry.plan.steps[0].hosts;
            const { from } = firstEntry.settings.upgrade.hosts[name];
            Object.assign(stage(world, from, world.inventory.release!).hosts[name]!, {
                backup: from,
                isPrepared: true,
            });
            world.hosts.get(name)!.cordonedBy = firstEntry.runId;
            for (const { host } of world.inventory.loadBalancers) world.ingress.set(`${host}/${name}`, "maint");
            const lease = (await openRunLease(api).read())!;
            return { ...world, lease: { ...lease, holder: heldHere(lease.holder) } };
        }

        it("is resumed", async () => {
            const world = await stoppedWorld();
            await finish(world, lines, executePlan);
            assertUpgraded(world, firstEntry);
        });

        it("is aborted", async () => {
            const world = await stoppedWorld();
            await finish(world, lines, rollBackRun);
            assertConsistent(world);
            assert.deepEqual(hostsWith(world, world.releases!.staged), []);
            assert.ok(Object.values(world.releases!.hosts).every(({ isPrepared }) => !isPrepared));
        });
    });

    for (const name of releasedNames("journals").filter((each) => each.startsWith("upgrade-"))) {
        const lines = linesOf(name);
        const firstEntry = JSON.parse(lines[0]!);
        const lastOfEachSequence = new Map(firstEntry.plan.steps.map(({ sequence, hosts }) => [sequence, hosts[0]]));
        const isWanted = ({ host }) => [undefined, "@cluster", ...lastOfEachSequence.values()].includes(host);

        it(`uses no phase, state or note that has been renamed since: ${name}`, async () => {
            const world = worldAt(releasedJson(`journals/${name}/cluster.json.br`), 0);
            assertNothingRenamed(lines, await finish(world, lines.slice(0, 1), executePlan));
        });

        it(`is resumed after a kill in any phase: ${name} @simulation`, async () => {
            const resume = async (world, prefix) => {
                await finish(world, prefix, executePlan);
                assertUpgraded(world, firstEntry);
            };
            await afterEachKill(name, resume, isWanted);
        });

        it(`is aborted after a kill in any phase, and upgrades no further host: ${name} @simulation`, async () => {
            const abort = async (world, prefix) => {
                const before = hostsWith(world, world.releases.staged);
                await finish(world, prefix, rollBackRun);
                assertConsistent(world);
                for (const host of hostsWith(world, world.releases.staged)) assert.ok(before.includes(host), host);
            };
            await afterEachKill(name, abort, isWanted);
        });
    }
});
