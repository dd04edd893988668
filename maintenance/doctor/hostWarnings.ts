import { isIP } from "node:net";
import type { ClusterInventory } from "../../model/inventory";
import { redactLines } from "../base/redact";
import { shortList } from "../base/shortList";
import { automaticReboots } from "../checks/automaticReboots";
import { remediesFor } from "../ports/distributions/distribution";
import { plural } from "../report/availability/words";
import type { ReportedFinding } from "../report/statusShape";
import { type Diagnosis, fromStatus } from "./diagnosis";
import type { Examination } from "./examination";

/** A host with a public address is scanned all the time. A scraper or a health check sends more, so it is listed first. */
const MAX_SOURCES = 6;
const MAX_HOSTS = 5;

/** One warning with the sources that the hosts' firewalls have blocked within the last hour; none if there are none. Pure. */
export function blockedSourceWarnings({ inventory, hosts }: Pick<Examination, "inventory" | "hosts">): Diagnosis[] {
    const records = Object.entries(hosts).flatMap(([host, state]) =>
        (typeof state === "string" ? [] : (state.lines["blocked"] ?? [])).flatMap((line) => {
            const [address = "", packets] = line.split(" ");
            return isIP(address) === 0 ? [] : [{ host, address, packets: Number(packets) }];
        }),
    );
    const sources = [...Map.groupBy(records, ({ address }) => address)]
        .map(([address, own]) => ({
            address,
            packets: own.reduce((sum, { packets }) => sum + packets, 0),
            names: own.map(({ host }) => host),
        }))
        .sort((a, b) => b.packets - a.packets);
    if (sources.length === 0) return [];
    const listed = sources.slice(0, MAX_SOURCES);
    const line = `allowFrom: [${listed.map(({ address }) => `"${address}"`).join(", ")}]`;
    return [
        {
            subject: `cluster ${inventory.clusterName}`,
            rule: "firewall-blocked",
            cause: `the firewall has blocked ${plural(sources.length, "source")} within the last hour`,
            evidence: listed.map(({ address, packets, names }) => {
                const where = names.length > MAX_HOSTS ? plural(names.length, "host") : names.join(", ");
                return `${address}: ${plural(packets, "packet")} on ${where}`;
            }),
            next: remediesFor(inventory).editKey(
                `to admit those that you know, add them to \`security\` as \`${line}\``,
            ),
            affects: [],
        },
    ];
}

/** The warnings of `quorate status` about hosts that reboot themselves; one for all hosts with the same cause and fix. */
export function automaticRebootWarnings(status: readonly ReportedFinding[]): Diagnosis[] {
    const findings = status.filter(({ check }) => check === automaticReboots.name);
    return [...Map.groupBy(findings, ({ found, next }) => `${found} ${next}`).values()].flatMap((same) =>
        same.slice(0, 1).map((first) => ({
            ...fromStatus(first),
            subject: `${same.length === 1 ? "host" : "hosts"} ${shortList(same.map(({ subject }) => subject))}`,
        })),
    );
}

/** A warning for each host whose previous boot has recently ended without a shutdown, with the end of its kernel log. Pure. */
export function previousBootWarnings({ hosts }: Pick<Examination, "hosts">): Diagnosis[] {
    return Object.entries(hosts).flatMap(([name, state]) => {
        const [bootedAt] = typeof state === "string" ? [] : (state.lines["abrupt-boot"] ?? []);
        if (typeof state === "string" || bootedAt === undefined) return [];
        const log = redactLines(state.lines["previous-kernel"] ?? []);
        const hasPanicked = log.some((line) => line.includes("Kernel panic"));
        return {
            subject: `host ${name}`,
            rule: "previous-boot",
            cause: `its previous boot ended ${hasPanicked ? "with a kernel panic" : "without a shutdown"}`,
            evidence: [`it has been up since ${bootedAt}`],
            ...(log.length > 0 && { log }),
            next: `on ${name}, run \`journalctl --boot=-1 --lines 100\`, and read the event log of its BMC`,
            affects: [],
        };
    });
}

/**
 * Warns about a member that could start a cluster of its own. kubeadm's first member lists only itself in --initial-cluster. Pure.
 * @param found the host's output of steps/discover/describe.sh, or why there is none
 */
export function bootstrapWarnings(
    { etcd: { members } }: ClusterInventory,
    host: string,
    found: Readonly<Record<string, string>> | string,
): Diagnosis[] {
    const warning = (rule: string, cause: string, evidence: string, next: string): Diagnosis[] => [
        { subject: `host ${host}`, rule, cause, evidence: [evidence], next, affects: [] },
    ];
    if (members.length < 2) return [];
    if (typeof found === "string" || found["etcd"] === undefined) {
        const why = typeof found === "string" ? found : "no etcd process was found";
        return warning(
            "etcd-unchecked",
            "its etcd member's flags were not checked",
            why,
            "fix that, and run `quorate doctor` again",
        );
    }
    const {
        "etcd.unit": unit,
        "etcd.initial-cluster": initial = "",
        "etcd.initial-cluster-state": state = "new",
    } = found;
    const where =
        unit === undefined
            ? "in /etc/kubernetes/manifests/etcd.yaml, which restarts the member"
            : `in the flags or ETCD_ variables of the unit ${unit}, and restart it`;
    const edit = (change: string) => `while all members are healthy, ${change} ${where}`;
    if (found["etcd.force-new-cluster"] !== undefined)
        return warning(
            "etcd-force-new-cluster",
            "at its next restart, its etcd member drops all other members",
            "--force-new-cluster",
            edit("remove --force-new-cluster"),
        );
    // A member with several peer URLs is listed once for each.
    const names = new Set(initial.split(",").map((entry) => entry.split("=")[0]));
    if (state === "existing" || names.size > 1) return [];
    return warning(
        "etcd-initial-cluster",
        "if its etcd member loses its data, it starts an empty cluster, which API servers then serve",
        `--initial-cluster=${initial} --initial-cluster-state=${state}`,
        edit("set --initial-cluster-state=existing"),
    );
}
