import { type Finding, findingsOf } from "../../checks/check";
import { bootFindings, packageWarnings } from "../../checks/packages";
import type { HostFacts, UpgradeWishes } from "./upgradeFacts";

/** With `--packages`, an unfinished installation is finished before the reboot, or the run stops there. */
function packagesToFinish({ packageState }: HostFacts, { packages }: UpgradeWishes): readonly string[] {
    return packages === undefined ? [] : (packageState?.unconfigured ?? []);
}

/** Names of the packages that the upgrade updates or finishes installing on a host. */
export function packagesToInstall(facts: HostFacts, wishes: UpgradeWishes): string[] {
    return [...new Set([...facts.updates, ...packagesToFinish(facts, wishes)])];
}

/** What the state of a host's packages means for the upgrade. */
export function packageFindings(facts: HostFacts, wishes: UpgradeWishes): Finding[] {
    return [...rebootFindings(facts, wishes), ...findingsOf("warning", remainingFaults(facts, wishes))];
}

/** Why a host that the upgrade would reboot must not be rebooted. */
function rebootFindings(facts: HostFacts, wishes: UpgradeWishes): Finding[] {
    const { host, packageState, needsReboot } = facts;
    if (packageState === undefined || !needsReboot || packagesToFinish(facts, wishes).length > 0) return [];
    return bootFindings(host.name, packageState);
}

/** Warnings for updates that a host may miss, and for what earlier ones have left there that the upgrade does not fix. */
function remainingFaults(facts: HostFacts, wishes: UpgradeWishes): string[] {
    const { host, packageState, needsReboot, updateWarnings = [] } = facts;
    if (packageState === undefined) return [];
    const left = packageWarnings(host.name, {
        ...packageState,
        ...(needsReboot && { staleServices: [] }),
        ...(packagesToFinish(facts, wishes).length > 0 && { unconfigured: [], bootFaults: [] }),
    });
    return [...updateWarnings.map((text) => `${host.name}: ${text}`), ...left];
}
