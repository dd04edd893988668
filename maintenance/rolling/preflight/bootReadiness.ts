import { type Finding, hostFindings, mergeSubjects, withSeverity } from "../../base/check";
import { queryEach } from "../../base/concurrently";
import { errorLine } from "../../base/errors";
import { withoutName } from "../../base/withoutName";
import { automaticRebootWarning, uncheckedReboots } from "../../checks/automaticReboots";
import { bootFindings } from "../../checks/packages";
import { plannedHosts } from "../../engine/plan";
import type { HostReadings } from "../../ports/hosts";
import type { PreflightCheck, Restart } from "./check";

/**
 * Each host's services would start again, and its next boot would succeed. If the run does not reboot the host, a fault of its boot
 * is a warning: the operator may be draining it to fix that.
 */
export const bootReadiness: PreflightCheck = {
    name: "the hosts' next boot",
    async evaluate({ restarts, facts, ports }) {
        const byHost = new Map(restarts.map((restart) => [restart.host, restart]));
        const hosts = [...byHost.keys()].filter((host) => !Object.hasOwn(facts.unreachable, host));
        const { answers, failed } = await queryEach(hosts, (host) =>
            inspect(byHost.get(host) ?? { host, boots: true }, ports.hosts),
        );
        return hosts.flatMap(
            (host) =>
                answers[host] ??
                hostFindings("problem", host, [
                    `its next boot could not be checked (${withoutName(failed[host] ?? "", host)}): run again, or raise --timeout`,
                ]),
        );
    },
};

async function inspect({ host, boots, managesPackages }: Restart, hosts: HostReadings): Promise<Finding[]> {
    const ofPackages = managesPackages
        ? []
        : await hosts.packageState(host).then(
              (state) => bootFindings(host, state),
              // A failed query is only a warning: the packages are checked again right before the reboot.
              (error: unknown) =>
                  hostFindings("warning", host, [
                      `its packages could not be checked (${withoutName(errorLine(error), host)})`,
                  ]),
          );
    const { problems, warnings } = await hosts.rebootObstacles(host, true);
    const atBoot = [
        ...ofPackages,
        ...hostFindings("problem", host, problems),
        ...hostFindings("warning", host, warnings),
    ];
    if (boots) return atBoot;
    const atRestart = problems.length === 0 ? [] : (await hosts.rebootObstacles(host, false)).problems;
    return [...hostFindings("problem", host, atRestart), ...withSeverity("warning", atBoot)];
}

/**
 * No host in service goes down by itself while the run has another one down (TRAPS 44). A scheduled shutdown is as serious as kured.
 * A program that may schedule one is a warning: on most days it does not, and the gate checks again.
 */
export const automaticReboots: PreflightCheck = {
    name: "automatic reboots",
    async evaluate({ inventory, facts, plan, ports }) {
        const hosts = inventory.hosts.map(({ name }) => name).filter((name) => !Object.hasOwn(facts.unreachable, name));
        const { answers, failed } = await queryEach(hosts, (host) => ports.hosts.automaticReboots(host));
        const planned = plannedHosts(plan);
        const findings = hosts.flatMap((host): Finding[] => {
            const canOverlap = planned.some((other) => other !== host);
            const severity = canOverlap ? "problem" : "warning";
            const reboots = answers[host];
            if (reboots === undefined) return [{ ...uncheckedReboots(host, failed[host] ?? ""), severity }];
            return reboots.map((reboot) => ({
                ...automaticRebootWarning(host, reboot),
                ...(reboot.kind === "scheduled" && { severity }),
            }));
        });
        return mergeSubjects(findings);
    },
};
