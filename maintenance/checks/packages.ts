import { FINISH_INSTALLATION } from "../../steps/packages/packageState";
import type { PackageState } from "../ports/hosts";
import type { Observation } from "./facts/clusterFacts";
import { type Check, type Finding, findingLines, joinWithAnd, warning, withSeverity } from "../base/check";

type Rule = (host: string, state: PackageState) => Finding[];

const staleServiceFindings: Rule = (host, { staleServices }) => {
    if (staleServices.length === 0) return [];
    const found = `a deleted library is still mapped by ${joinWithAnd(staleServices)}`;
    const next = "run `quorate reboot --only-required`";
    return [warning({ subject: host, found, expected: "services to use the updated libraries", next })];
};

const installationFindings: Rule = (host, { unconfigured, bootFaults }) => {
    if (unconfigured.length === 0 && bootFaults.length === 0) return [];
    const found =
        bootFaults.length > 0
            ? `its next boot may fail: ${joinWithAnd(bootFaults)}`
            : `the installation of ${joinWithAnd(unconfigured)} is unfinished`;
    return [warning({ subject: host, found, expected: "completely installed packages", next: FINISH_INSTALLATION })];
};

function onEachHost(rule: Rule): Check<Observation>["findings"] {
    return ({ facts }) =>
        Object.entries(facts.packages).flatMap(([host, answer]) => (answer.answered ? rule(host, answer.value) : []));
}

/** A library update takes effect only when the services that use it restart (TRAPS 44). */
export const deletedLibraries: Check<Observation> = {
    name: "deleted-libraries",
    title: "no service maps a library that an update has deleted",
    findings: onEachHost(staleServiceFindings),
};

/** Only a warning: the host serves until it reboots, and an update may be in progress. */
export const packageInstallation: Check<Observation> = {
    name: "package-installation",
    title: "every package is completely installed, and the newest kernel has an initramfs",
    findings: onEachHost(installationFindings),
};

/** Why a host must not be rebooted; empty if it may. */
export function bootFindings(host: string, state: PackageState): Finding[] {
    return state.bootFaults.length === 0 ? [] : withSeverity("problem", installationFindings(host, state));
}

/** The findings of both checks for one host, as warnings of a plan. */
export function packageWarnings(host: string, state: PackageState): string[] {
    return findingLines([...staleServiceFindings(host, state), ...installationFindings(host, state)]);
}
