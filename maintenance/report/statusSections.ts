import { shortList } from "../base/shortList";
import { warnDays } from "../ports/certificates";
import { mebibytes } from "../../model/mebibytes";
import { plural } from "./availability/words";
import type { Paint } from "./paint";
import type { StatusReport } from "./statusShape";

export type Cell = string | number;

/** One table of the report. */
export interface Section {
    readonly title: string;
    columns(report: StatusReport): readonly string[];
    rows(report: StatusReport, paint: Paint): readonly Cell[][];
}

const NONE = "-";

/** The tables of `quorate status`, from the hosts up. */
export const SECTIONS: readonly Section[] = [
    {
        title: "Hosts",
        columns: () => ["host", "role", "address", "ssh", "services"],
        rows: ({ hosts }, paint) =>
            hosts.map(({ name, role, address, reachable, units }) => [
                name,
                role,
                address,
                state(reachable, "ok", "unreachable", paint),
                Object.entries(units)
                    .map(([unit, unitState]) => (unitState === "active" ? unit : paint.bad(`${unit} ${unitState}`)))
                    .join(", ") || NONE,
            ]),
    },
    {
        title: "etcd",
        columns: () => ["member", "role", "health", "behind", "database", "in use", "alarms"],
        rows: ({ etcd }, paint) =>
            etcd.map((member) => [
                member.host ?? `${member.name || member.id} (undeclared)`,
                member.role,
                state(member.healthy, "healthy", "not healthy", paint),
                member.revisionLag ?? NONE,
                mebibytes(member.databaseBytes),
                mebibytes(member.databaseBytesInUse),
                member.alarms.map(paint.bad).join(", ") || NONE,
            ]),
    },
    {
        title: "API servers",
        columns: () => ["target", "address", "/readyz", "ms"],
        rows: ({ apiServers }, paint) =>
            apiServers.map(({ via, name, address, port, ready, status, milliseconds }) => [
                via === "balancer" ? `through ${name}` : name,
                `${address}:${port}`,
                state(ready, "ready", status === null ? "no response" : `${status}`, paint),
                milliseconds ?? NONE,
            ]),
    },
    {
        title: "Load balancer servers",
        columns: (report) => ["server", ...balancersOf(report)],
        rows: (report, paint) =>
            unique(report.balancerServers.map(serverLabel)).map((label) => [
                label,
                ...balancersOf(report).map((balancer) => {
                    const server = report.balancerServers.find(
                        (one) => one.balancer === balancer && serverLabel(one) === label,
                    );
                    return server === undefined ? paint.bad("missing") : serverCell(server, paint);
                }),
            ]),
    },
    {
        title: "Leaders",
        columns: () => ["role", "holder", "renewed"],
        rows: ({ virtualAddress, leases, hosts }, paint) => [
            ...(hosts.some(({ address }) => address === virtualAddress.address)
                ? []
                : [[`VIP ${virtualAddress.address}`, vipHolder(virtualAddress, paint), NONE]]),
            ...leases.map(({ name, holder, ageSeconds }) => [
                name,
                holder || paint.bad("none"),
                ageSeconds === null ? NONE : `${ageSeconds} s ago`,
            ]),
        ],
    },
    {
        title: "Nodes",
        columns: () => ["node", "ready", "scheduling", "kubelet"],
        rows: ({ nodes }, paint) =>
            nodes.map((node) => [
                node.declared ? node.name : `${node.name} (undeclared)`,
                state(node.ready, "yes", node.present ? "no" : "missing", paint),
                node.cordoned ? paint.warn("cordoned") : "schedulable",
                node.kubeletVersion || NONE,
            ]),
    },
    {
        title: "Versions",
        columns: () => ["component", "declared", "found"],
        rows: ({ versions }, paint) =>
            [...Map.groupBy(versions, ({ component }) => component)].map(([component, same]) => [
                component,
                same[0]?.expected ?? NONE,
                foundVersions(same, paint),
            ]),
    },
    {
        title: "Certificates, the first to expire on each host",
        columns: () => ["host", "days left", "certificate", "renewed by"],
        rows: ({ certificates }, paint) =>
            [...Map.groupBy(certificates, ({ host }) => host)].flatMap(([name, [soonest]]) => {
                if (soonest === undefined) return [];
                const { daysLeft, path, renewedBy } = soonest;
                return [[name, daysLeft < warnDays(path) ? paint.warn(String(daysLeft)) : daysLeft, path, renewedBy]];
            }),
    },
    {
        title: "DaemonSets",
        columns: () => ["daemonset", "ready", "desired"],
        rows: ({ daemonSets }, paint) => readyRows(daemonSets, paint),
    },
    {
        title: "Deployments of kube-system",
        columns: () => ["deployment", "ready", "desired"],
        rows: ({ deployments }, paint) => readyRows(deployments, paint),
    },
    {
        title: "Health checks",
        columns: () => ["check", "kind", "objects", "result", "warnings"],
        rows: ({ healthChecks }, paint) =>
            healthChecks.map(({ name, kind, objects, passes, warnings }) => [
                name,
                kind,
                objects,
                state(passes, "passes", "fails", paint),
                shortList(warnings) || NONE,
            ]),
    },
    {
        title: "Snapshots, the newest in each location",
        columns: () => ["location", "taken (UTC)"],
        rows: ({ snapshots }, paint) =>
            snapshots.map(({ place, takenAt }) => [place, takenAt === null ? paint.bad("none") : minuteOf(takenAt)]),
    },
    {
        title: "Velero, the last backup of each schedule",
        columns: () => ["schedule", "phase", "taken (UTC)"],
        rows: ({ backups }, paint) =>
            backups.map(({ namespace, schedule, phase, takenAt }) => [
                `${namespace}/${schedule}`,
                phase === null ? NONE : state(phase === "Completed", phase, phase, paint),
                takenAt === null ? NONE : minuteOf(takenAt),
            ]),
    },
];

function vipHolder({ owners, ownerUnknown }: StatusReport["virtualAddress"], paint: Paint): string {
    return ownerUnknown ? "unknown" : owners.join(", ") || paint.bad("none");
}

function readyRows(owners: StatusReport["daemonSets"] | StatusReport["deployments"], paint: Paint) {
    return owners.map(({ namespace, name, desired, ready }) => [
        `${namespace}/${name}`,
        ready < desired ? paint.bad(String(ready)) : ready,
        desired,
    ]);
}

function state(good: boolean, yes: string, no: string, paint: Paint): string {
    return good ? paint.good(yes) : paint.bad(no);
}

function minuteOf(moment: string): string {
    return moment.slice(0, 16).replace("T", " ");
}

type ServerRow = StatusReport["balancerServers"][number];

function balancersOf({ balancerServers }: StatusReport): string[] {
    return unique(balancerServers.map(({ balancer }) => balancer));
}

function serverLabel({ backend, name }: ServerRow): string {
    return `${backend}/${name}`;
}

function serverCell({ operational, administrative, lastCheck, sessions }: ServerRow, paint: Paint): string {
    if (administrative !== "ready") return paint.warn(`${administrative}, ${sessions} sessions`);
    if (operational === "up") return `${paint.good("up")}, ${sessions} sessions`;
    return paint.bad(lastCheck === "" ? operational : `${operational} (${lastCheck})`);
}

/** `v1.36.3 on 6 hosts`, and every other version with its hosts by name. */
function foundVersions(versions: StatusReport["versions"], paint: Paint): string {
    return [...Map.groupBy(versions, ({ found }) => found)]
        .map(([found, having]) => {
            if (having[0]?.matches) return `${found} on ${plural(having.length, "host")}`;
            return paint.bad(`${found} on ${shortList(having.map(({ host }) => host))}`);
        })
        .join("; ");
}

function unique<T>(values: readonly T[]): T[] {
    return [...new Set(values)];
}
