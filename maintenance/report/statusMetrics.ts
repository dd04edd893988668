import { STATUS } from "../checks/checks";
import type { PowerRecord } from "../ports/power";
import type { StatusReport } from "./statusShape";

type Series = readonly [labels: Readonly<Record<string, string>>, value: number | boolean | null];

/** `rebootRequired` lacks the hosts for which it is unknown. */
type MetricsInput = StatusReport & {
    readonly rebootRequired?: Readonly<Record<string, boolean>>;
    readonly power?: PowerRecord;
};

const epoch = (time: string | null) => (time === null ? 0 : Date.parse(time) / 1000);

/** Name, help and series of each gauge. The names are public. */
const GAUGES: readonly (readonly [string, string, (report: MetricsInput) => readonly Series[]])[] = [
    ["status_timestamp_seconds", "When the cluster was observed.", ({ observedAt }) => [[{}, epoch(observedAt)]]],
    ["cluster_healthy", "Whether no check has found a problem.", ({ healthy }) => [[{}, healthy]]],
    [
        "findings",
        "Findings of each check that are not the consequence of another finding.",
        ({ findings }) =>
            STATUS.flatMap(({ name: check }) =>
                ["problem", "warning"].map((severity): Series => {
                    const own = findings.filter((each) => each.check === check && each.severity === severity);
                    return [{ check, level: severity }, own.filter(({ causedBy }) => causedBy === null).length];
                }),
            ),
    ],
    [
        "host_reachable",
        "Whether SSH works.",
        ({ hosts }) => hosts.map(({ name, role, reachable }) => [{ host: name, role }, reachable]),
    ],
    [
        "etcd_member_healthy",
        "Whether a voting member serves a linearizable read.",
        ({ etcd }) =>
            etcd
                .filter(({ role }) => role !== "learner")
                .map(({ host, name, id, healthy }) => [{ host: host ?? id ?? name }, healthy]),
    ],
    [
        "api_ready",
        "Whether /readyz succeeds directly, through a load balancer, or at the endpoint.",
        ({ apiServers }) => apiServers.map(({ via, name, address, ready }) => [{ via, name, address }, ready]),
    ],
    ["node_ready", "Whether a node is Ready.", ({ nodes }) => nodes.map(({ name, ready }) => [{ node: name }, ready])],
    [
        "certificate_expiry_timestamp_seconds",
        "When a host's next certificate expires.",
        ({ certificates }) =>
            certificates
                .filter(({ host }, index) => certificates[index - 1]?.host !== host)
                .map(({ host, notAfter }) => [{ host }, epoch(notAfter)]),
    ],
    [
        "host_reboot_required",
        "Whether a host's packages or kernel require a reboot.",
        ({ rebootRequired = {} }) => Object.entries(rebootRequired).map(([host, isRequired]) => [{ host }, isRequired]),
    ],
    [
        "host_drained_timestamp_seconds",
        "Since when a host has been drained.",
        ({ drained }) => drained.map(({ host, since }) => [{ host }, epoch(since)]),
    ],
    [
        "host_fenced",
        "Whether a host that is out of service was declared dead.",
        ({ drained }) => drained.map(({ host, fence }) => [{ host }, fence !== undefined]),
    ],
    [
        "host_repair_timestamp_seconds",
        "When the last unattended repair of a host started.",
        ({ power = {} }) =>
            Object.entries(power).flatMap(([host, { repairedAt }]): Series[] =>
                repairedAt ? [[{ host }, epoch(repairedAt)]] : [],
            ),
    ],
    [
        "unattended_paused",
        "Whether an operator has paused unattended runs.",
        ({ unattended }) => (unattended ? [[{}, unattended.pause !== null]] : []),
    ],
    [
        "unattended_fault",
        "Whether a failed host or an exceeded error budget stops unattended runs.",
        ({ unattended }) => (unattended ? [[{}, unattended.fault !== null]] : []),
    ],
    [
        "schedule_seen_timestamp_seconds",
        "When an invocation with --unattended last reported.",
        ({ unattended }) =>
            (unattended?.schedules ?? []).map(({ name, seenAt }) => [{ schedule: name }, epoch(seenAt)]),
    ],
    [
        "schedule_blocked_timestamp_seconds",
        "Since when every invocation that was due has failed or been refused.",
        ({ unattended }) =>
            (unattended?.schedules ?? [])
                .filter(({ blockedSince }) => blockedSince !== null)
                .map(({ name, blockedSince }) => [{ schedule: name }, epoch(blockedSince)]),
    ],
];

/** The report in Prometheus's text format, for node_exporter's textfile collector. */
export function statusMetrics(report: MetricsInput): string {
    return GAUGES.flatMap(([name, help, series]) => [
        `# HELP quorate_${name} ${help}`,
        `# TYPE quorate_${name} gauge`,
        ...series(report).map(([labels, value]) => {
            const pairs = Object.entries({ cluster: report.cluster, ...labels });
            const text = pairs.map(
                ([label, each]) => `${label}="${each.replace(/["\\]/g, "\\$&").replace(/\n/g, "\\n")}"`,
            );
            return `quorate_${name}{${text.join(",")}} ${Number(value)}`;
        }),
    ])
        .map((line) => `${line}\n`)
        .join("");
}
