import { type Finding, findingsOf, hostFindings, mergeSubjects } from "../../base/check";
import { bootFindings, packageWarnings } from "../../checks/packages";
import type { HostFacts, UpgradeChoices } from "./upgradeFacts";

/** With `--packages`, an unfinished installation is finished before the reboot, or the run stops there. */
function packagesToFinish({ packageState }: HostFacts, { packages }: UpgradeChoices): readonly string[] {
    return packages === undefined ? [] : (packageState?.unconfigured ?? []);
}

/** Names of the packages that the upgrade updates or finishes installing on a host. */
export function packagesToInstall(facts: HostFacts, choices: UpgradeChoices): string[] {
    return [...new Set([...facts.updates, ...packagesToFinish(facts, choices)])];
}

/** What the hosts' repositories and packages mean for the upgrade. A repository is reported once for all hosts. */
export function packageFindings(hosts: readonly HostFacts[], choices: UpgradeChoices): Finding[] {
    const ofRepositories = hosts.flatMap(({ host, updateProblems = [], updateWarnings = [] }) => [
        ...hostFindings("problem", host.name, updateProblems),
        ...hostFindings("warning", host.name, updateWarnings),
    ]);
    return [
        ...mergeSubjects(ofRepositories),
        ...hosts.flatMap((facts) => rebootFindings(facts, choices)),
        ...hosts.flatMap((facts) => findingsOf("warning", remainingFaults(facts, choices))),
    ];
}

/** Why a host that the upgrade would reboot must not be rebooted. */
function rebootFindings(facts: HostFacts, choices: UpgradeChoices): Finding[] {
    const { host, packageState, needsReboot } = facts;
    if (packageState === undefined || !needsReboot || packagesToFinish(facts, choices).length > 0) return [];
    return bootFindings(host.name, packageState);
}

/** Warnings for what earlier updates have left on a host that the upgrade does not fix. */
function remainingFaults(facts: HostFacts, choices: UpgradeChoices): string[] {
    const { host, packageState, needsReboot } = facts;
    if (packageState === undefined) return [];
    return packageWarnings(host.name, {
        ...packageState,
        ...(needsReboot && { staleServices: [] }),
        ...(packagesToFinish(facts, choices).length > 0 && { unconfigured: [], bootFaults: [] }),
    });
}
