import { readFileSync } from "node:fs";
import { join } from "node:path";
import { DRILLS } from "../../maintenance/actions/drill/drills";
import { code, table } from "./markdown";

/** Seconds of outage of the API and the application, by lab profile and drill. `npm run bench:failover -- --record` writes them. */
type Times = Readonly<Record<string, Readonly<Record<string, readonly number[]>> | undefined>>;

const TOPOLOGIES = { default: "Stacked etcd", compact: "Three machines", "external-etcd": "External etcd" };

/** Each drill's number in docs/development/failures.md. */
const FAILURES: Readonly<Record<string, string>> = {
    "api-server-killed": "F01",
    "api-server-hung": "F02",
    "etcd-follower-killed": "F07",
    "etcd-follower-hung": "F03",
    "etcd-leader-killed": "F08",
    "etcd-leader-hung": "F09",
    "etcd-member-partitioned": "F20",
    "scheduler-leader-killed": "F05",
    "controller-manager-leader-killed": "F05",
    "haproxy-killed": "F27",
    "haproxy-hung": "F28",
    "keepalived-killed": "F62",
    "kubelet-stopped": "F33",
    "containerd-hung": "F34",
    "load-balancer-isolated": "F26",
    "control-plane-isolated": "F63",
    "etcd-leader-isolated": "F64",
    "worker-isolated": "F31",
    "load-balancer-reset": "F26",
    "control-plane-reset": "F63",
    "etcd-leader-reset": "F64",
    "worker-reset": "F31",
    "disk-full": "F15",
    "cpu-pressure": "F37",
    "memory-pressure": "F36",
    "api-overloaded": "F39",
    "control-planes-restarted": "F04",
};

function failureOf(drill: string): string {
    const failure = FAILURES[drill];
    if (failure === undefined)
        throw new Error(`the drill ${drill} has no number; add it to FAILURES in docs/generate/drills.ts`);
    return failure;
}

/** The drills, as rows of the list of failures. */
export function drillRows(): string {
    const rows = DRILLS.map(({ name, title, expected, response, limits }) => [
        failureOf(name),
        code(name),
        title,
        expected,
        response === undefined ? "" : `${response[0] === "node-not-ready" ? "grace period + " : ""}${response[1]} s`,
        `${limits.api} s, ${limits.ingress} s`,
    ]);
    return table(["No.", "Drill", "Failure", "Expected", "Detected within", "Outage limit: API, application"], rows);
}

/** The measured outage of each drill in each topology. */
export function failoverTable(): string {
    const times = JSON.parse(readFileSync(join(__dirname, "failoverTimes.json"), "utf8")) as Times;
    const cell = (profile: string, name: string) => times[profile]?.[name]?.map((each) => each.toFixed(1)).join(", ");
    const rows = DRILLS.filter(({ isOptIn }) => !isOptIn).map(({ name }) => [
        code(name),
        ...Object.keys(TOPOLOGIES).map((profile) => cell(profile, name) ?? ""),
    ]);
    return table(["Drill", ...Object.values(TOPOLOGIES)], rows);
}
