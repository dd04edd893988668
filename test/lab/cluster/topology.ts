import assert from "node:assert/strict";
import { type ProfileName, profiles } from "../../../lab/profiles";
import type { ClusterLab } from "../clusterLab";
import { countedText, RATE, ROUTE, underLoad } from "../probing";
import { healthy } from "./healthy";
import { bootIds, assertNoDrift } from "./traces";
import {
    assertEmptyPreview,
    assertNothingToUpgrade,
    assertPatched,
    offerUpdates,
    PROCESSES,
    releaseOf,
    stage,
    upgrade,
} from "./upgraded";

/** Test cases for a new cluster of any profile. */
export function creationCases(lab: ClusterLab): void {
    it("matches its declaration: the next preview shows no changes, and the cluster is healthy", async () => {
        const preview = await lab.pulumi("preview", "--expect-no-changes");
        assert.equal(preview.status, 0, preview.stdout + preview.stderr);
        await healthy(lab);
    });
}

/** Upgrades a cluster of the release `older`. @param options more options of `quorate upgrade` */
export function minorUpgradeCases(lab: ClusterLab, profile: ProfileName, ...options: readonly string[]): void {
    const hosts = [...profiles[profile].hosts];

    it("is staged by a pulumi up that restarts nothing", async () => {
        const processes = () => Promise.all(hosts.map(async (host) => `${host}\n${await lab.on(host, PROCESSES)}`));
        const before = await processes();
        assert.match(await stage(lab, "current"), /run `quorate upgrade` afterwards/);
        assert.deepEqual(await processes(), before);
        assert.match((await lab.quorate("status")).stdout, /run `quorate upgrade --/);
        await assertEmptyPreview(lab);
    });

    it("fails no request, with package updates and a reboot of every host", async () => {
        await offerUpdates(lab, hosts);
        const before = await bootIds(lab, hosts);
        await upgrade(lab, "--packages", "all", ...options, ...underLoad(RATE.full));
        const after = await bootIds(lab, hosts);
        for (const host of hosts) assert.notEqual(after.get(host), before.get(host), host);
        for (const host of hosts.filter((name) => /^(cp|w)/.test(name)))
            assert.equal(await releaseOf(lab, host), "current");
        await assertPatched(lab, hosts);
        if (profile === "local-balancer")
            assert.match(await lab.on("cp1", "ss -Htnp state established dst 127.0.0.1:7443"), /"kubelet"/);
        await healthy(lab);
        await assertNothingToUpgrade(lab);
        await assertEmptyPreview(lab);
    });
}

/** Reboots a cluster of any profile under load. */
export function rebootCases(lab: ClusterLab, profile: ProfileName): void {
    it("fails no request while every host reboots", async () => {
        const { hosts } = profiles[profile];
        const before = await bootIds(lab, [...hosts]);
        const { status, stdout, stderr } = await lab.quorate("reboot", ...ROUTE, ...underLoad(50));
        assert.equal(status, 0, stderr + stdout);
        console.log(`      ${countedText(lab)}`);
        const after = await bootIds(lab, [...hosts]);
        for (const host of hosts) assert.notEqual(after.get(host), before.get(host), host);
        await healthy(lab);
        await assertNoDrift(lab);
    });
}
