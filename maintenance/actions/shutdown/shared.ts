import { Duration } from "../../../model/duration";
import { type ClusterInventory, hasMember, type InventoryHost } from "../../../model/inventory";
import type { Clock } from "../../base/clock";
import { unlessLockLost } from "../../base/errors";
import { untilOrLast } from "../../base/until";
import { withoutName } from "../../base/withoutName";
import { drainedText, type DrainRecord } from "../../ports/drains";
import type { NodeView } from "../../ports/nodes";
import {
    type RunningCluster,
    SHUTDOWN_RUN,
    type ShutdownRecord,
    START_COMMAND,
    type WholeCluster,
} from "../../ports/wholeCluster";
import { queryEach } from "../../base/concurrently";
import { summary } from "../../phases/waits";
import type { Reporter } from "../../ports/report";

// What `quorate shutdown` and `quorate start` share. Neither stops for a single host, so their waits return what is
// missing instead of throwing.

/** `quorate shutdown -o json` and `quorate start -o json` */
export interface PowerResult {
    /** The hosts that were shut down, or that are up. */
    readonly hosts: readonly string[];
    /** The hosts that a start does not turn on. */
    readonly outOfService: readonly string[];
    /** After a shutdown, the hosts that no fence agent has reported as off. */
    readonly unconfirmed?: readonly string[];
}

/** The context of either command. */
export interface PowerContext<Settings> {
    readonly inventory: ClusterInventory;
    readonly settings: Settings;
    readonly ports: Pick<WholeCluster, "machines" | "record" | "recovery"> & { readonly clock: Clock };
}

interface Waiting {
    readonly ports: { readonly clock: Clock };
    readonly progress: Reporter;
}

const INTERVAL = Duration.seconds(2);
const REPORT_INTERVAL = Duration.seconds(15);

/** Limits concurrent fence agents and connectivity checks. */
export const PARALLEL = 20;

/** Polls until nothing is missing, and returns what still is at the deadline. An error counts as missing. */
export function missingAfter(
    { ports, progress }: Waiting,
    deadline: Duration,
    missing: () => Promise<readonly string[]>,
): Promise<readonly string[]> {
    return untilOrLast({
        deadline,
        interval: INTERVAL,
        clock: ports.clock,
        observe: () => missing().catch((error: unknown) => [unlessLockLost(error)]),
        satisfied: (found) => found.length === 0,
        describe: summary,
        report: (line) => progress.report(line),
    });
}

/**
 * Polls each host by itself, so that a slow one delays no other.
 * @param check returns what the host lacks; undefined if nothing
 * @returns by host, what it lacks at the deadline
 */
export async function lackingAfter(
    { ports, progress }: Waiting,
    deadline: Duration,
    hosts: readonly string[],
    check: (host: string) => Promise<string | undefined>,
): Promise<Map<string, string>> {
    const lacking = new Map<string, string>();
    let reported = { at: ports.clock.monotonic(), text: "" };
    const note = (host: string, found: string | undefined): void => {
        if (found === undefined) lacking.delete(host);
        else lacking.set(host, withoutName(found, host));
        if (ports.clock.monotonic() - reported.at < REPORT_INTERVAL.milliseconds) return;
        const text = summary([...lacking].map((entry) => entry.join(": ")).sort());
        if (text !== "" && text !== reported.text) progress.report(text);
        reported = { at: ports.clock.monotonic(), text };
    };
    const polls = hosts.map((host) =>
        untilOrLast({
            deadline,
            interval: INTERVAL,
            clock: ports.clock,
            observe: async () => note(host, await check(host).catch(unlessLockLost)),
            satisfied: () => !lacking.has(host),
        }),
    );
    await Promise.allSettled(polls);
    await Promise.all(polls);
    return new Map([...lacking].sort());
}

/** Exempts Nodes from the webhooks that are down and block this one, and says so. */
export async function unblockNode({ progress }: Waiting, api: RunningCluster, node: string): Promise<void> {
    for (const name of await api.exemptFromWebhooks(node))
        progress.warn(
            `webhook ${name} is down and fails closed; Nodes and Leases are exempt from it until the cluster is started`,
        );
}

/** Keeps the pods of these nodes until the start has finished. A failure is only a warning: the nodes may be back in time. */
export async function keepPods({ progress }: Waiting, api: RunningCluster, nodes: readonly string[]): Promise<void> {
    const failures = await api.waitForNodes(nodes).catch((error: unknown) => [unlessLockLost(error)]);
    if (failures.length > 0) progress.warn(`Kubernetes may delete pods whose node boots slowly: ${summary(failures)}`);
}

/** Cordons all nodes concurrently. Returns why that has failed for any of them. */
export function cordonAll(scope: Waiting, api: RunningCluster, deadline: Duration): Promise<readonly string[]> {
    return changeNodes(scope, api, deadline, "cordon", () => true);
}

/** Undoes {@link cordonAll}, likewise. @param kept the nodes that stay cordoned */
export function uncordonAll(
    scope: Waiting,
    api: RunningCluster,
    deadline: Duration,
    kept: readonly string[] = [],
): Promise<readonly string[]> {
    // The nodes that have a cordon or a label from a shutdown. An uncordon leaves an operator's cordon as it is.
    const isTouched = ({ cordonedByRun: run, excludedFromRemediation }: NodeView) =>
        run ? run === SHUTDOWN_RUN : excludedFromRemediation;
    return changeNodes(scope, api, deadline, "uncordon", (node) => isTouched(node) && !kept.includes(node.name));
}

function changeNodes(
    scope: Waiting,
    api: RunningCluster,
    deadline: Duration,
    verb: "cordon" | "uncordon",
    isMeant: (node: NodeView) => boolean,
): Promise<readonly string[]> {
    return missingAfter(scope, deadline, async () => {
        const nodes = (await api.nodes.list({ withRequests: false })).filter(isMeant).map(({ name }) => name);
        const failed = Object.entries((await queryEach(nodes, (node) => api.nodes[verb](node, SHUTDOWN_RUN))).failed);
        if (failed[0] !== undefined) await unblockNode(scope, api, failed[0][0]);
        return failed.map(([node, why]) => `cannot ${verb} ${node}: ${why}`).sort();
    });
}

/** The hosts that the API needs, and the load balancers. They go down last, and come up first. */
export function isServer(inventory: ClusterInventory, { name, role }: InventoryHost): boolean {
    return role !== "worker" || hasMember(inventory, name) || inventory.loadBalancers.some(({ host }) => host === name);
}

/** Whether a host has a fence agent, and nothing says that it controls another machine. */
export function hasAgent({ hosts }: ClusterInventory, host: string, record: ShutdownRecord | undefined): boolean {
    return hosts.some(({ name, power }) => name === host && power !== undefined) && !record?.wrongPower.includes(host);
}

/** By host, why a start must not turn it on. Somebody may be working on a drained host's hardware. */
export function outOfServiceHosts(
    inventory: ClusterInventory,
    drains: DrainRecord = {},
    nodes: readonly NodeView[] = [],
): Map<string, string> {
    const found = [
        ...(inventory.outOfService ?? []).map((name) => [name, "out of service"] as const),
        ...nodes.filter((node) => node.outOfService).map(({ name }) => [name, "tainted as out of service"] as const),
        ...Object.entries(drains).map(([name, drain]) => [name, drainedText(drain)] as const),
    ];
    return new Map(found.filter(([name]) => inventory.hosts.some((host) => host.name === name)));
}

/** The command that starts the cluster without these hosts, in backquotes. */
export function startCommand(without: readonly string[] = []): string {
    return `\`${START_COMMAND}${without.length === 0 ? "" : ` --out-of-service ${without.join()}`}\``;
}

/** The value of `--out-of-service` that names no host. */
export const NO_HOST = "none";

/** The way forward for a start that cannot know which servers are fenced. */
export const NAME_FENCED = `name the fenced or drained hosts with ${startCommand(["HOST"])}, or run ${startCommand([NO_HOST])} if there are none`;

/** The lines of a plan: its numbered steps, and then its warnings. */
export function planLines(heading: string, steps: readonly (string | false)[], warnings: readonly string[]): string {
    const numbered = steps.filter(Boolean).map((step, index) => `  ${index + 1}. ${step}`);
    return [heading, ...numbered, ...warnings.map((line) => `Warning: ${line}`)].join("\n");
}
