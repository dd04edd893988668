import { KUBECONFIG } from "../ports/certificates";
import { lockedCommand } from "../ports/restore";
import { possibleOwners } from "../adapters/loadBalancers/vip";
import { expiredHosts } from "./facts/certificateExpiry";
import { hostLocksOf, isApiUp, memberHosts, type Observation } from "./facts/clusterFacts";
import type { SharedFacts } from "./facts/sharedFacts";
import type { NamedFinding } from "./evaluate";

// Groups the findings of `quorate status` by root cause, so that the operator sees what to fix first.

/** A finding of `quorate status`. */
export interface DiagnosedFinding extends Omit<NamedFinding, "kind"> {
    /** The finding to fix instead of this one; null for a root cause and for an unrelated finding. */
    readonly causedBy: { readonly check: string; readonly subject: string } | null;
}

type View = SharedFacts & Observation;

/** A kind of finding that accounts for others. */
interface Cause {
    readonly matches: (finding: NamedFinding) => boolean;
    readonly explains: (other: NamedFinding, cause: NamedFinding, view: View) => boolean;
    /** Commands that are refused meanwhile, and the condition under which they run again. */
    readonly blocks?: readonly [commands: RegExp, until: string];
}

const ANY_CHANGE = /`(quorate (?!snapshot list)|pulumi up|etcdctl)/;
const GATED_CHANGE = /`quorate (certs renew|etcd defrag)/;
const ETCD = ["etcd-members", "etcd-health", "etcd-database"];
const SERVERS = [...ETCD, "etcd-watchdog", "api-servers", "balancer-servers", "leases"];

/** In the order in which they have to be fixed. */
const CAUSES: readonly Cause[] = [
    {
        matches: problemOf("host-locks"),
        explains(other, _, view) {
            const locks = hostLocksOf(view.facts);
            const locked = locks.map(({ host }) => host);
            const isRecovery = locks.some(({ claim }) => lockedCommand(claim) === "quorate recover");
            if (other.check === "etcd-quorum") return isRecovery || stopsQuorum(locked, view);
            return isAbout(other, locked, [...SERVERS, "host-services", "nodes"]) || stopsApi(other, locked, view);
        },
        blocks: [ANY_CHANGE, "the lock is released"],
    },
    {
        // etcd is queried with the cluster file's hosts and paths, so an outdated file can explain etcd findings.
        matches: problemOf("cluster-file"),
        explains: ({ check }, cause, { facts }) =>
            [...ETCD, "etcd-quorum"].includes(check) &&
            (facts.fileDifferences ?? []).some(({ subject, affectsData }) => affectsData && subject === cause.subject),
    },
    {
        matches: problemOf("expired-certificates"),
        explains(other, _, view) {
            const hosts = expiredHosts(view);
            if (other.check === "etcd-quorum") return stopsQuorum(hosts, view);
            const checks = [...SERVERS, "certificates", "nodes", "daemonsets", "api-endpoint"];
            return isAbout(other, hosts, checks) || stopsApi(other, hosts, view);
        },
        blocks: [ANY_CHANGE, "the expired certificates are renewed"],
    },
    {
        matches: problemOf("etcd-quorum"),
        explains: (other, _, view) =>
            [...ETCD, "snapshots"].includes(other.check) ||
            isAbout(other, memberHosts(view).hosts, ["hosts-reachable"]) ||
            isApiOutage(other, view),
        blocks: [ANY_CHANGE, "etcd has quorum"],
    },
    {
        matches: ({ found }) => found === "etcd alarm CORRUPT",
        explains: (other, _, view) => other.check === "leases" || isApiOutage(other, view),
        blocks: [/`(quorate (certs|etcd (defrag|repair))|pulumi up|etcdctl)/, "the alarm CORRUPT is cleared"],
    },
    {
        matches: ({ found }) => found === "etcd alarm NOSPACE",
        explains: (other, cause, view) =>
            other.found === cause.found ||
            ["leases", "etcd-database"].includes(other.check) ||
            isApiOutage(other, view),
        blocks: [/`(quorate certs|pulumi up)/, "the alarm NOSPACE is cleared"],
    },
    {
        matches: problemOf("hosts-reachable"),
        explains(other, { subject }, view) {
            const allDown = (hosts: readonly string[]) =>
                hosts.includes(subject) && hosts.every((host) => host in view.unreachable);
            if (other.check === "api-endpoint") return allDown(possibleOwners(view.inventory));
            return other.host === subject || (other.check === "etcd-members" && allDown(memberHosts(view).hosts));
        },
        blocks: [GATED_CHANGE, "every host is reachable"],
    },
    {
        // Every linearizable read waits for the leader's disk.
        matches: problemOf("etcd-disks"),
        explains: (other, { subject }, view) =>
            isAbout(other, [subject], SERVERS) ||
            (typeof view.etcd !== "string" &&
                view.etcd.leader === subject &&
                view.etcd.members.some(({ host, unhealthy }) => host === subject && unhealthy !== undefined) &&
                (other.check === "etcd-health" || isApiOutage(other, view))),
    },
    {
        matches: ({ check, subject }) => check === "etcd-health" && subject !== "etcd",
        explains: (other, { subject }) => isAbout(other, [subject], SERVERS),
        blocks: [GATED_CHANGE, "every etcd member is healthy"],
    },
    {
        matches: (finding) => problemOf("certificates")(finding) && finding.subject === KUBECONFIG,
        explains: ({ subject }) => subject === "Kubernetes",
    },
    {
        matches: ({ kind }) => kind === "stale-lease",
        explains: () => false,
        blocks: [GATED_CHANGE, "the Lease is released"],
    },
    {
        // A run in progress stops services and cordons nodes on purpose, so advice to undo that is held back.
        matches: ({ kind }) => kind === "live-lease",
        explains: () => false,
        blocks: [
            new RegExp(`${GATED_CHANGE.source}|\`(systemctl|kubectl uncordon)`),
            "the run in progress has finished",
        ],
    },
];

/**
 * Finds the root causes. Keeps every finding: root causes first, consequences last, and problems before all warnings. A consequence
 * advises fixing its cause, and advice that a cause would refuse says what to wait for. Pure.
 */
export function diagnose(findings: readonly NamedFinding[], view: View): DiagnosedFinding[] {
    const causes = CAUSES.flatMap((kind) => findings.filter(kind.matches).map((finding) => ({ kind, finding })));
    const roots = new Map<NamedFinding, Cause>();
    const rootOf = new Map<NamedFinding, NamedFinding>();
    for (const { kind, finding } of causes) {
        // A cause that is itself a consequence passes its own consequences to its root.
        const root = rootOf.get(finding) ?? finding;
        if (root === finding) roots.set(root, kind);
        for (const other of findings) {
            const isTaken = rootOf.has(other) || roots.has(other);
            if (!isTaken && kind.explains(other, finding, view)) rootOf.set(other, root);
        }
    }
    const present = new Set(roots.values());
    const advised = (finding: NamedFinding): DiagnosedFinding => {
        const { kind, ...reported } = finding;
        const root = rootOf.get(finding);
        if (root !== undefined) {
            const { check, subject, found } = root;
            return { ...reported, next: `fix the cause first (${subject}: ${found})`, causedBy: { check, subject } };
        }
        const rank = CAUSES.findIndex(({ matches }) => matches(finding));
        const earlier = CAUSES.slice(0, rank < 0 ? undefined : rank).filter((cause) => present.has(cause));
        const until = earlier.find(({ blocks }) => blocks?.[0].test(finding.next))?.blocks?.[1];
        return { ...reported, next: until ? `once ${until}, ${finding.next}` : finding.next, causedBy: null };
    };
    const unrelated = findings.filter((finding) => !rootOf.has(finding));
    const ordered = [...new Set([...roots.keys(), ...unrelated, ...rootOf.keys()])].map(advised);
    return ["problem", "warning"].flatMap((wanted) => ordered.filter(({ severity }) => severity === wanted));
}

function problemOf(name: string): Cause["matches"] {
    return ({ check, severity }) => check === name && severity === "problem";
}

function isAbout(
    { check, subject, host = subject }: NamedFinding,
    hosts: readonly string[],
    checks: string[],
): boolean {
    return checks.includes(check) && hosts.includes(host);
}

/** Whether it only restates that no API server is ready. */
function isApiOutage(finding: NamedFinding, { facts, apiServers }: View): boolean {
    if (isApiUp(facts)) return false;
    return (
        ["api-servers", "api-endpoint", "leases"].includes(finding.check) ||
        finding.subject === "Kubernetes" ||
        (finding.check === "balancer-servers" && (finding.host ?? "") in apiServers)
    );
}

/** Whether trouble on these hosts accounts for the lost quorum, which unreachable hosts alone do not. */
function stopsQuorum(failing: readonly string[], view: View): boolean {
    const { hosts, mostReachable } = memberHosts(view);
    return mostReachable && hosts.some((host) => failing.includes(host));
}

/**
 * Whether trouble on these hosts accounts for an API outage: they include every reachable control plane, while most
 * etcd hosts are up.
 */
function stopsApi(finding: NamedFinding, failing: readonly string[], view: View): boolean {
    const reachable = Object.keys(view.apiServers).filter((host) => !(host in view.unreachable));
    const isAll = reachable.length > 0 && reachable.every((host) => failing.includes(host));
    return isAll && memberHosts(view).mostReachable && isApiOutage(finding, view);
}
