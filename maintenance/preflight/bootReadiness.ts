import { withoutName } from "../base/withoutName";
import { type Finding, problem, withSeverity } from "../checks/check";
import { bootFindings } from "../checks/packages";
import type { HostReadings } from "../cluster/hosts";
import { askEach } from "../facts/disruption/gatherDisruptionFacts";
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
        const { answers, failed } = await askEach(hosts, (host) =>
            inspect(byHost.get(host) ?? { host, boots: true }, ports.hosts),
        );
        return hosts.flatMap((host) => answers[host] ?? about(host, withoutName(failed[host] ?? "", host)));
    },
};

async function inspect({ host, boots, managesPackages }: Restart, hosts: HostReadings): Promise<Finding[]> {
    const obstacles = async (atBoot: boolean) =>
        (await hosts.rebootObstacles(host, atBoot)).map((text) => about(host, text));
    const atBoot = [
        ...(managesPackages ? [] : bootFindings(host, await hosts.packageState(host))),
        ...(await obstacles(true)),
    ];
    return boots || atBoot.length === 0 ? atBoot : [...(await obstacles(false)), ...withSeverity("warning", atBoot)];
}

function about(subject: string, found: string): Finding {
    return problem({ subject, found, expected: "", next: "" });
}
