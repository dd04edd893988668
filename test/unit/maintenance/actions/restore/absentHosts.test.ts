import assert from "node:assert/strict";
import { removeJob, replaceJob } from "../../../../../maintenance/actions/etcd/members";
import { restoreJob, undoRestoreJob } from "../../../../../maintenance/actions/restore/restore";
import { kubeadmInventory } from "../../../../fakes/kubeadmCluster";
import { inventoryWithExternalEtcd, sampleInventory } from "../../../../fakes/sampleCluster";
import { EtcdWorld, failing, KEY_FILE, killAt, SNAPSHOT } from "../../engine/simulation/etcdWorld";

const restore = (cluster) => restoreJob(cluster, SNAPSHOT, { identities: "key" });
const WITH_KEY = { options: { key: KEY_FILE } };

function fenced(inventory = sampleInventory(), ...hosts) {
    const world = new EtcdWorld(inventory);
    for (const host of hosts.length > 0 ? hosts : [world.members.at(-1)]) world.fence(host);
    return world;
}

function withFive() {
    const inventory = sampleInventory();
    const more = ["cp4", "cp5"];
    const host = inventory.hosts.find(({ name }) => name === "cp3");
    const members = [...inventory.etcd.members, ...more.map((name) => ({ name, host: name }))];
    const hosts = [...inventory.hosts, ...more.map((name) => ({ ...host, name }))];
    return { ...inventory, hosts, etcd: { ...inventory.etcd, members } };
}

describe("a restore while a host is off", () => {
    for (const [topology, inventory, host] of [
        ["stacked etcd", sampleInventory(), "cp1"],
        ["kubeadm", kubeadmInventory(), "cp3"],
        ["an external member", inventoryWithExternalEtcd(), "e2"],
        ["the control plane of external etcd", inventoryWithExternalEtcd(), "cp1"],
    ])
        it(`continues without a fenced host, and names the command that returns it: ${topology}`, async () => {
            const world = fenced(inventory, host);
            const { code, error, out, err } = await world.run(restore);
            assert.equal(code, 0, error);
            assert.match(err, new RegExp(`${host} is off, and is left out`));
            assert.match(out, new RegExp(`\`quorate undrain ${host}\``));
            world.assertHealthy("snapshot");
            world.boot(host);
            assert.deepEqual(world.served, { snapshot: world.members.filter((name) => name !== host) });
        });

    for (const stage of [undefined, "declared", "starting"])
        it(`is refused, with the fence to run, for a host whose fence is at: ${stage}`, async () => {
            const world = new EtcdWorld();
            if (stage) world.fence("cp3", stage);
            else world.lose("cp3");
            assert.match((await world.run(restore)).error, /refused: cp3: no SSH; .*`quorate fence cp3 --is-off`/);
            assert.deepEqual([world.changes, world.locks], [[], []]);
        });

    it("is refused for a fenced host that SSH does not reach, but whose member is healthy", async () => {
        const world = fenced();
        world.host("cp3").etcdRuns = true;
        const { code, error } = await world.run(restore);
        assert.deepEqual([code, world.changes, world.locks], [4, [], []]);
        assert.match(error, /the etcd member of cp3 is running/);
    });

    it("is possible by its advice when no API server can record a fence", async () => {
        const world = Object.assign(new EtcdWorld(), { isApiBroken: true });
        world.lose("cp3");
        const [, dead] = /`quorate etcd remove (\S+)`/.exec((await world.run(restore)).error);
        assert.equal((await world.run((cluster) => removeJob(cluster, dead))).code, 0);
        const [, host] = /`quorate etcd replace (\S+)`/.exec((await world.run(restore)).out);
        world.boot("cp3");
        assert.equal((await world.run((cluster) => replaceJob(cluster, host, { evenHealthy: false }))).code, 0);
        world.assertHealthy("snapshot");
    });

    it("says how the host returns after a rollback", async () => {
        const world = fenced();
        assert.match((await world.run(restore, failing(/^makeData/))).error, /only the member of cp3 was removed/);
        await killAt(world, restore, /^exchangeData cp2/);
        await killAt(world, (cluster) => undoRestoreJob(cluster, {}), /^rollBackData cp2/);
        assert.match((await world.continue("resume")).err, /rolled back[^]*`quorate undrain cp3`/);
        world.assertHealthy("own");
    });
});

describe("a restore that is killed at each change, while its fenced hosts are turned on @simulation", function () {
    this.timeout(0);

    for (const [inventory, ...absent] of [
        [sampleInventory(), "cp3"],
        [withFive(), "cp4", "cp5"],
    ])
        it(`never lets ${absent.join(" and ")} serve the old data next to the new`, async () => {
            for (const isMade of [false, true])
                for (let change = 0; ; change++) {
                    const world = fenced(inventory, ...absent);
                    if (!(await world.run(restore, { killedAt: { change, isMade } })).wasKilled) break;
                    const where = `killed after ${world.changes.join(", ")}`;
                    const hasStaged = world.changes.some((made) => made.startsWith("makeData"));
                    // A timer restarts the kubelets that the restore has stopped.
                    for (const host of world.hosts.keys()) world.boot(host);
                    const served = Object.values(world.served);
                    assert.ok(served.length <= 1, where);
                    if (hasStaged) assert.ok(!served.flat().some((host) => absent.includes(host)), where);
                    if (world.locks.length === 0) continue;
                    const { code, error } = await world.continue("resume", WITH_KEY);
                    if (code !== 0) {
                        assert.match(error, /is running/, where);
                        assert.equal((await world.continue("abort")).code, 0, where);
                        assert.equal((await world.run(restore)).code, 0, where);
                    }
                    assert.deepEqual([Object.keys(world.served), world.violations], [["snapshot"], []], where);
                }
        });
});
