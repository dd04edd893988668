import assert from "node:assert/strict";
import { readUpgradeSettings } from "../../../../../maintenance/actions/upgrade/settings";
import type { JournalEntry } from "../../../../../maintenance/engine/journal/journal";
import { writeSettings } from "../../../../../maintenance/phases/runSettings";
import type { Release } from "../../../../../model/release";
import { addonImage } from "../../../../../steps/release/releaseScripts";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { NEXT_MINOR, OLD_RELEASE } from "../../../../fakes/sampleReleases";
import { stage } from "../../engine/simulation/simReleases";
import { SETTINGS } from "../../engine/simulation/simSession";
import { assertConsistent, hostsWith, planIn, upgradeOf } from "../../engine/simulation/simUpgrade";
import { idleWorld } from "../../engine/simulation/world";

function worldWithStaged(change: Partial<Release>) {
    const world = idleWorld(sampleInventory());
    return { world, ...stage(world, OLD_RELEASE, { ...OLD_RELEASE, ...change }) };
}

const isPhase = (phase: string, state: string) => (entry: JournalEntry) =>
    entry.kind === "phase" && entry.phase === phase && entry.state === state;

describe("an upgrade", () => {
    for (const fault of ["activation", "restart"] as const)
        it(`rolls a host back whose ${fault} fails, and stops`, async () => {
            const { world, hosts, staged: to } = worldWithStaged(NEXT_MINOR);
            hosts.cp2!.fault = fault;
            assert.equal((await (await upgradeOf(world)).run()).kind, "failed");
            assertConsistent(world);
            assert.deepEqual(hostsWith(world, to), []);
        });

    for (const [name, change] of [
        ["w1", {}],
        ["cp2", {}],
        ["w1", NEXT_MINOR],
    ] as const)
        it(`stages the fields again with which the kubelet of ${name} fails, ${change === NEXT_MINOR ? "with" : "without"} a release`, async () => {
            const { world, hosts } = worldWithStaged(change);
            for (const each of [name, "w3"]) hosts[each]!.kubelet = { fields: ["maxPods"] };
            hosts[name]!.fault = "kubelet settings";
            assert.equal((await (await upgradeOf(world)).run()).kind, "failed");
            assertConsistent(world);
            assert.deepEqual(
                [hosts[name]!.kubelet!.isActive, hosts[name]!.files, hosts.w3!.cordons],
                [false, OLD_RELEASE, 0],
            );
        });

    it("rolls a worker back whose pod network fails with new CNI plugins", async () => {
        const { world, hosts, staged: to } = worldWithStaged({ cniPlugins: "1.9.9" });
        hosts.w1!.fault = "pod network";
        assert.equal((await (await upgradeOf(world)).run()).kind, "failed");
        assertConsistent(world);
        assert.deepEqual(hostsWith(world, to), ["cp1", "cp2", "cp3"]);
    });

    it("keeps a worker cordoned whose pod network still fails after the rollback", async () => {
        const { world, hosts } = worldWithStaged({ cniPlugins: "1.9.9" });
        hosts.w1!.fault = "firewall";
        const upgrade = await upgradeOf(world);
        await assert.rejects(upgrade.run(), /w1 failed in phase undo-cordon: .*the pod network of w1/);
        delete hosts.w1!.fault;
        await upgrade.abort();
        assertConsistent(world);
    });

    it("takes an API server out of rotation again before a resumed run rolls it back", async () => {
        const { world, hosts, staged: to } = worldWithStaged({ kubernetes: "1.35.5" });
        const { run } = await upgradeOf(world);
        await assert.rejects(run({ killedAfter: isPhase("restore-api", "finished") }));
        hosts.cp2!.fault = "canary";
        assert.equal((await run()).kind, "failed");
        assertConsistent(world);
        assert.deepEqual(hostsWith(world, to), []);
    });

    for (const state of ["started", "finished"])
        it(`does not roll back a node whose uncordon had ${state} before the run was resumed`, async () => {
            const { world, hosts, staged: to } = worldWithStaged(NEXT_MINOR);
            const { run } = await upgradeOf(world);
            const killedAt = (entry) =>
                entry.host === "w1" &&
                (state === "started" ? entry.key === "uncordoned" : isPhase("uncordon", state)(entry));
            await assert.rejects(run({ killedAfter: killedAt }));
            hosts.w1!.fault = "pod network";
            await assert.rejects(run(), /w1 failed .* it is not rolled back/);
            assert.equal(hosts.w1!.files, to);
            delete hosts.w1!.fault;
            assert.equal((await run()).kind, "finished");
            assertConsistent(world);
        });

    for (const [fault, outcome] of [
        [undefined, "finished"],
        ["canary", "failed"],
    ] as const)
        it(`stops an unchanged etcd pod before a kubelet of another minor version starts, in a ${outcome} run`, async () => {
            const { world, hosts } = worldWithStaged({ ...NEXT_MINOR, etcd: OLD_RELEASE.etcd });
            hosts.cp2!.fault = fault;
            assert.equal((await (await upgradeOf(world)).run()).kind, outcome);
            assertConsistent(world);
        });

    it("transfers etcd leadership before a rollback restarts the member", async () => {
        const { world, hosts } = worldWithStaged(NEXT_MINOR);
        hosts.cp2!.fault = "canary";
        const onEntry = (entry: JournalEntry) => void (isPhase("restart", "finished")(entry) && (world.leader = "cp2"));
        assert.equal((await (await upgradeOf(world)).run({ onEntry })).kind, "failed");
        assertConsistent(world);
    });

    for (const fault of ["canary", "restart"] as const)
        it(`does not roll back the last member of a new etcd minor version after a ${fault} failure`, async () => {
            const { world, hosts, staged: to } = worldWithStaged({ etcd: "3.7.5" });
            const onEntry = (entry: JournalEntry) => {
                if (isPhase("activate-release", "finished")(entry) && entry.host === "cp1") hosts.cp1!.fault = fault;
            };
            await assert.rejects((await upgradeOf(world)).run({ onEntry }), /not rolled back, because etcd may have/);
            assert.deepEqual(hostsWith(world, to), ["cp1", "cp2", "cp3"]);
        });

    const ADDON_CHANGES = { kubernetes: "1.35.5", flannel: "0.99.0", coredns: "1.99.0" };
    function withBroken(addon, isStale = false) {
        const all = worldWithStaged(ADDON_CHANGES);
        all.world.releases!.brokenImage = { image: addonImage(all.staged, addon), isStale };
        return all;
    }

    for (const [addon, isStale] of [
        ["kube-proxy", true],
        ["flannel", false],
        ["coredns", false],
    ] as const)
        it(`restores a ${addon} that does not work, keeps the add-ons before it, and can be repeated`, async () => {
            const { world, images, staged: to } = withBroken(addon, isStale);
            const outcome = await (await upgradeOf(world)).run();
            assert.match(outcome.kind === "failed" ? outcome.why : "", new RegExp(`${addon} was rolled back`));
            assertConsistent(world);
            assert.equal(images[addon], addonImage(OLD_RELEASE, addon));
            assert.equal(images["kube-proxy"], addonImage(addon === "kube-proxy" ? OLD_RELEASE : to, "kube-proxy"));
            assert.deepEqual(hostsWith(world, to), ["cp1", "cp2", "cp3"]);
            delete world.releases!.brokenImage;
            assert.equal((await (await upgradeOf(world)).run()).kind, "finished");
            assert.equal(images[addon], addonImage(to, addon));
        });

    for (const addon of ["flannel", "coredns"] as const)
        for (const next of ["run", "abort"] as const)
            it(`restores a broken ${addon} after a kill in its rollout or rollback, and ${next === "run" ? "resume" : next} @simulation`, async () => {
                const isRollback = (entry: JournalEntry) => entry.kind === "host" && entry.state === "away";
                const entries = [
                    isPhase(`roll-out-${addon}`, "failed"),
                    isRollback,
                    isPhase(`roll-out-${addon}`, "undone"),
                ];
                const faultPlans = [
                    ...[1, 2, 3, 4].map((killedAfterChange) => ({ killedAfterChange })),
                    ...entries.map((killedAfter) => ({ killedAfter })),
                ];
                for (const faultPlan of faultPlans) {
                    const { world, images } = withBroken(addon);
                    const upgrade = await upgradeOf(world);
                    await assert.rejects(upgrade.run({ killedAfter: isPhase(`roll-out-${addon}`, "started") }));
                    await assert.rejects(upgrade.run(faultPlan));
                    await upgrade[next]();
                    assertConsistent(world);
                    assert.equal(images[addon], addonImage(OLD_RELEASE, addon));
                }
            }).timeout(0);

    it("leaves out an add-on that the operator has removed", async () => {
        const { world, images } = worldWithStaged({ kubernetes: "1.35.5" });
        delete images["kube-proxy"];
        assert.equal((await (await upgradeOf(world)).run()).kind, "finished");
        assert.equal(world.releases!.snapshots, 1);
    });

    it("reads from its journal the settings that it has written", async () => {
        const { world, hosts } = worldWithStaged(NEXT_MINOR);
        hosts.lb1!.updates = ["haproxy"];
        const { upgrade } = await planIn(world, { packages: "security" });
        const settings = { ...SETTINGS, window: "Sat 02:00-04:00", hookAfter: "true", upgrade };
        const stored = JSON.parse(JSON.stringify(writeSettings(settings)));
        assert.deepEqual(readUpgradeSettings(stored), settings);
        assert.throws(() => readUpgradeSettings({ ...stored, upgrade: { ...upgrade, to: {} } }), /kubernetes/);
    });
});
