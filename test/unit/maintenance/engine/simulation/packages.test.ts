import assert from "node:assert/strict";
import { kubeVipInventory } from "../../../../fakes/kubeVip";
import { OLD_RELEASE } from "../../../../fakes/sampleReleases";
import { shapedWorld } from "./shapedWorld";
import { stage } from "./simReleases";
import { assertConsistent, upgradeOf } from "./simUpgrade";
import { idleWorld } from "./world";

const kubeVipWorld = () => ({ ...idleWorld(kubeVipInventory()), addressOwner: "cp1" });

function withUpdatesOn(world, name: string) {
    stage(world, OLD_RELEASE, OLD_RELEASE).hosts[name]!.updates = ["systemd"];
    world.serviceAddressOwner = world.inventory.kubeVip && name;
    if (world.hosts.get(name).isMember) world.leader = name;
    return upgradeOf(world, { packages: "all", snapshot: false });
}

const isInstall = (state: string) => (entry) => entry.phase === "install-packages" && entry.state === state;

describe("a package that restarts the network", () => {
    for (const [title, makeWorld, name] of [
        ["a control plane behind HAProxy", () => shapedWorld("lb1 lb2 cp1* cp2* cp3* w1+ w2+"), "cp1"],
        ["a control plane that runs HAProxy", () => shapedWorld("cp1* cp2* cp3* w1+ w2+"), "cp1"],
        ["a worker that leads etcd", () => shapedWorld("lb1 lb2 cp1* cp2* w1* w2+ w3+"), "w1"],
        ["an external etcd leader", () => shapedWorld("lb1 lb2 cp1 cp2 e1* e2* e3* w1+ w2+"), "e1"],
        ["the owner of kube-vip's addresses", kubeVipWorld, "cp1"],
        ["a worker with a Service's address", kubeVipWorld, "w1"],
    ] as const)
        it(`is installed after traffic has left ${title}`, async () => {
            const world = makeWorld();
            assert.equal((await (await withUpdatesOn(world, name)).run()).kind, "finished");
            assertConsistent(world);
            assert.deepEqual(world.releases!.hosts[name]!.updates, []);
        });

    it("does not leave addresses on a host that has won them back during the installation", async () => {
        const world = kubeVipWorld();
        const onEntry = (entry) => {
            if (isInstall("finished")(entry)) Object.assign(world, { addressOwner: "cp1", serviceAddressOwner: "cp1" });
        };
        await (await withUpdatesOn(world, "cp1")).run({ onEntry });
        assertConsistent(world);
        assert.deepEqual([world.addressOwner, world.serviceAddressOwner], ["cp2", "cp2"]);
    });

    it("returns the API server to rotation when the installation is aborted", async () => {
        const world = shapedWorld("lb1 lb2 cp1* cp2* cp3* w1+ w2+");
        const { run, abort } = await withUpdatesOn(world, "cp1");
        await assert.rejects(run({ killedAfter: isInstall("started") }));
        assert.deepEqual([...world.apiDrained], ["cp1"]);
        await abort();
        assertConsistent(world);
        assert.deepEqual([...world.apiDrained], []);
    });
});
