import { surgingPods, withoutSurging } from "../../drain/checks/singlePods";
import { plannedHosts } from "../../engine/plan";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import { packageFindings, packagesToInstall } from "./packageRules";
import {
    describe,
    drainedBy,
    ordered,
    type PlannedUpgrade,
    type HostUpgrade,
    type UpgradeOptions,
} from "./planUpgrade";
import type { HostWork } from "./settings";
import type { PackageFacts, UpgradeChoices } from "./upgradeFacts";

/** The hosts that have updates or need a reboot. Each is taken out of service completely. Pure. */
export function packageUpgrades({ hosts }: PackageFacts, choices: UpgradeChoices): HostUpgrade[] {
    return hosts.flatMap((facts) => {
        const { host, needsReboot } = facts;
        const updates = packagesToInstall(facts, choices);
        if (updates.length === 0 && !needsReboot) return [];
        const work: HostWork = {
            // kubelet and the control plane always restart, because they are stopped before it is known whether the
            // host needs a reboot.
            restarts: host.role === "control-plane" ? ["kubelet", "control-plane"] : [],
            ...(updates.length > 0 && { packages: choices.packages }),
            reboot: needsReboot ? "always" : (facts.reboot ?? choices.reboot),
            isIrreversible: false,
        };
        return [{ ...facts, updates, sequence: host.role, work }];
    });
}

/** Plans an upgrade of packages only. Hosts go in the same order as for a new release. Pure. */
export function planPackages(health: DisruptionFacts, facts: PackageFacts, options: UpgradeOptions): PlannedUpgrade {
    const evaluated = options.surge ? withoutSurging(health) : health;
    const upgrades = packageUpgrades(facts, options);
    const steps = ordered(upgrades, false, evaluated, options);
    const inOrder = plannedHosts({ steps }).flatMap((name) => upgrades.filter(({ host }) => host.name === name));
    const surged = options.surge ? surgingPods(health, drainedBy(upgrades)) : [];
    return {
        plan: { steps, hosts: inOrder.map((upgrade) => describe(upgrade)), cluster: [], manifestDiff: [], surged },
        upgrade: { hosts: Object.fromEntries(inOrder.map(({ host, work }) => [host.name, work])) },
        findings: [...facts.findings, ...packageFindings(facts.hosts, options)],
    };
}
