import assert from "node:assert/strict";
import { gatherKubeadmFacts } from "../../../../../maintenance/actions/upgrade/kubeadmFacts";
import {
    drainedBy,
    planUpgrade,
    hostUpgradesOf,
    type UpgradeOptions,
} from "../../../../../maintenance/actions/upgrade/planUpgrade";
import { UPGRADE } from "../../../../../maintenance/actions/upgrade/upgrade";
import { gatherUpgradeFacts, type UpgradeFacts } from "../../../../../maintenance/actions/upgrade/upgradeFacts";
import type { JournalEntry } from "../../../../../maintenance/engine/journal/journal";
import { readPlan } from "../../../../../maintenance/engine/plan";
import { gatherDisruptionFacts } from "../../../../../maintenance/checks/facts/disruption/gatherDisruptionFacts";
import { disruptionFindings } from "../../../../../maintenance/rolling/preflight/clusterHealth";
import { Duration } from "../../../../../model/duration";
import type { Release } from "../../../../../model/release";
import type { Service } from "../../../../../steps/release/releaseScripts";
import { checked } from "../../../../fakes/checkedPlans";
import { assertNothingBroken, assertNothingLeft } from "./invariants";
import { random } from "./random";
import { simPorts } from "./simPorts";
import { READ_AT_STARTUP } from "./simReleases";
import { type FaultPlan, openSession, RUN_ID, SETTINGS } from "./simSession";
import type { World } from "./world";

/** The default of --ready-timeout. */
const READY = Duration.parse("5m");

/**
 * Plans the upgrade of a simulated cluster to its staged release.
 * @param edit changes the hosts' reported state
 */
export async function planIn(world: World, more: Partial<UpgradeOptions> = {}, edit = (facts: UpgradeFacts) => facts) {
    const { inventory, surge } = world;
    const ports = simPorts(world, random(1), () => undefined);
    const options: UpgradeOptions = {
        ...{ selected: [...world.hosts.keys()], reboot: "required", snapshot: true, maxParallelWorkers: 1 },
        ...{ policy: "block", surge, runId: RUN_ID, ...more },
    };
    const { staged, kubeadm } = world.releases!;
    const query = { inventory, version: staged.kubernetes, choices: options, ports, report() {} };
    const facts = edit(
        await (kubeadm ? gatherKubeadmFacts(query) : gatherUpgradeFacts(inventory, staged, options, ports)),
    );
    const drained = drainedBy(hostUpgradesOf(inventory, facts, options));
    const request = { drained, rebootRequiredOf: [], inProgress: [], beforePlan: { report: () => undefined } };
    const health = await gatherDisruptionFacts(inventory, ports, request);
    const planned = planUpgrade(health, facts, options);
    return checked(planned, disruptionFindings(planned.plan, health, options));
}

/** A planned upgrade, with the plan and the settings as they are read from a journal. Each call of `run` or `abort` is a new process. */
export async function upgradeOf(world: World, options: Partial<UpgradeOptions> = {}, rng = random(1)) {
    const planned = await planIn(world, options);
    assert.ok(planned.kind === "plan", JSON.stringify(planned));
    const throughJson = (value: unknown) => JSON.parse(JSON.stringify(value));
    const settings = { ...SETTINGS, deadlines: { ...SETTINGS.deadlines, ready: READY }, upgrade: planned.upgrade };
    const drive = {
        action: UPGRADE,
        plan: readPlan(throughJson(planned.plan)),
        settings: UPGRADE.journal.read(throughJson(UPGRADE.journal.write(settings))),
        entries: [] as JournalEntry[],
    };
    let pid = 10;
    const open = (faultPlan: FaultPlan) => openSession(world, rng, drive.entries, { ...drive, pid: pid++, faultPlan });
    return {
        drive,
        run: async (faultPlan: FaultPlan = {}) => (await open(faultPlan)).run(drive.plan),
        abort: async (faultPlan: FaultPlan = {}) => (await open(faultPlan)).abort(drive.plan),
    };
}

/** Asserts that no invariant was violated, every host is in service, and every process runs the installed release. */
export function assertConsistent(world: World): void {
    assertNothingBroken(world);
    assertNothingLeft(world);
    assert.deepEqual(world.releases!.canaries, {}, "canary pods");
    for (const [name, { isBypassing }] of Object.entries(world.releases!.hosts))
        assert.ok(!isBypassing, `kubelet of ${name} bypasses its load balancer`);
    for (const [name, { kubelet }] of Object.entries(world.releases!.hosts))
        assert.equal(!!kubelet?.isLoaded, !!kubelet?.isActive, `kubelet fields of ${name}`);
    for (const [name, { files, running }] of Object.entries(world.releases!.hosts))
        for (const [service, started] of Object.entries(running))
            for (const key of READ_AT_STARTUP[service as Service])
                assert.equal(started[key], files[key], `${key} of ${service} on ${name}`);
}

/** Names of the hosts that have the files of a release. Load balancers have none. */
export function hostsWith(world: World, release: Release): string[] {
    return Object.entries(world.releases!.hosts)
        .filter(([, { files, running }]) => files === release && Object.keys(running).length > 0)
        .map(([name]) => name);
}
