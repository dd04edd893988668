import { automaticRebootWarning, uncheckedReboots } from "../../checks/automaticReboots";
import { type Finding, mergeSubjects } from "../../base/check";
import { plannedHosts } from "../../engine/plan";
import { queryEach } from "../../base/queryEach";
import type { PreflightCheck } from "./check";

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
