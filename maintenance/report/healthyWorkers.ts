import { MAX_LISTED } from "../base/shortList";
import { WARN_DAYS } from "../ports/certificates";
import type { StatusReport } from "./statusShape";

/** The report to print as tables. With many workers, each table keeps only those that have something to report. */
export function withoutHealthyWorkers(report: StatusReport): StatusReport {
    const { hosts, nodes, certificates, balancerServers } = report;
    const workers = new Set(hosts.filter(({ role }) => role === "worker").map(({ name }) => name));
    if (workers.size <= MAX_LISTED) return report;
    const isUp = (server: StatusReport["balancerServers"][number]) =>
        server.operational === "up" && server.administrative === "ready";
    const balancers = new Set(balancerServers.map(({ balancer }) => balancer));
    const isUpEverywhere = (backend: string, name: string) =>
        balancerServers.filter((one) => one.backend === backend && one.name === name && isUp(one)).length ===
        balancers.size;
    return {
        ...report,
        hosts: hosts.filter(
            ({ name, reachable, units }) =>
                !workers.has(name) || !reachable || Object.values(units).some((state) => state !== "active"),
        ),
        nodes: nodes.filter(({ name, ready, cordoned }) => !workers.has(name) || !ready || cordoned),
        certificates: certificates.filter(({ host, daysLeft }) => !workers.has(host) || daysLeft < WARN_DAYS),
        balancerServers: balancerServers.filter(
            ({ backend, name }) => !workers.has(name) || !isUpEverywhere(backend, name),
        ),
    };
}
