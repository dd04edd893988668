import { Duration } from "../../../model/duration";
import { isNode } from "../../../model/hosts";
import { hasMember, type InventoryHost, type InventoryLoadBalancer } from "../../../model/inventory";
import { errorLine } from "../../base/errorLine";
import { isOwnMachine } from "../../base/machineName";
import { shortList } from "../../base/shortList";
import { blocker, type Finding, findingsOf } from "../../checks/check";
import { canReplace } from "../../checks/disruption/drainedPeers";
import { drainedText, type DrainRecord } from "../../cluster/drains";
import type { NodeView } from "../../cluster/nodes";
import { isVerified, PowerError, type PowerState } from "../../cluster/power";
import { queryEach } from "../../facts/disruption/gatherDisruptionFacts";
import { lackOfQuorumWithout } from "../../phases/etcd/preflight";
import type { HostContext } from "../../phases/hostScope";
import { isOtherApiServerReady } from "../../phases/lastChecks";

// The preflight checks of `quorate fence` and `quorate repair`: whether a host is really dead, and whether it is safe
// to power it off with its fence agent.

/** An unattended repair needs this many other hosts to confirm that they get no response either. */
const WITNESSES = 2;
/** The minimum time between two unattended repairs of one host. */
const REPAIR_INTERVAL = Duration.seconds(24 * 3600);

/** The signs of life of a host. */
export interface Liveness {
    readonly node: NodeView | undefined;
    /** One phrase for each machine to which the host responds, for messages. */
    readonly responses: readonly string[];
    /** The other hosts that have probed it. */
    readonly witnesses: readonly string[];
    /** Undefined unless it responds over SSH. */
    readonly bootId: string | undefined;
}

/** Probes a host from this machine, and from other hosts. @throws if the API cannot be read */
export async function liveness({ host, inventory, ports }: HostContext): Promise<Liveness> {
    // Nodes come first, because a firewall may separate the others from it.
    const ordered = inventory.hosts.toSorted((left, right) => Number(isNode(right)) - Number(isNode(left)));
    const peers = ordered.map(({ name }) => name).filter((name) => name !== host.name);
    const [node, own, { answers }] = await Promise.all([
        isNode(host) ? ports.nodes.node(host.name) : undefined,
        queryEach([host.name], (name) => ports.hosts.bootId(name)),
        // Query two more peers than needed, in case some of them are down too.
        queryEach(peers.slice(0, WITNESSES + 2), (peer) => ports.power.respondsTo(host.name, peer)),
    ]);
    const witnesses = Object.keys(answers).sort();
    const reaching = witnesses.filter((peer) => answers[peer]);
    const responses = [
        ...(host.name in own.answers ? ["it responds over SSH"] : []),
        ...(reaching.length > 0 ? [`it responds to ${reaching.join(", ")}`] : []),
    ];
    return { node, responses, witnesses, bootId: own.answers[host.name] };
}

/** Why the host is certainly not off. */
export function signsOfLife({ node, responses }: Liveness): string[] {
    return [...(node?.ready ? ["its node is Ready"] : []), ...responses];
}

/** Why the host is not dead. A node whose kubelet has failed counts as dead even if it responds, because its pods are stuck. */
export function signsOfHealth({ node, responses }: Liveness): readonly string[] {
    if (node === undefined) return responses;
    return node.ready ? ["its node is Ready"] : [];
}

/** The other hosts in service that this machine cannot reach. */
export async function unreachableOthers({ host, inventory, ports }: HostContext): Promise<string[]> {
    const others = inventory.hosts.map(({ name }) => name).filter((name) => name !== host.name);
    const { failed } = await queryEach(others, (name) => ports.hosts.bootId(name));
    return others.filter((name) => name in failed);
}

/** Advice for when quorate may not turn a host off. */
export function byHandAdvice({ name }: InventoryHost): string {
    return `turn ${name} off by hand, then run \`quorate fence ${name} --is-off\``;
}

/** What the host's power settings allow. */
export interface PowerCheck {
    readonly findings: readonly Finding[];
    readonly isVerified: boolean;
}

/** The facts about the host that the checks of its power settings use. */
export interface HostFacts {
    readonly alive: Liveness;
    readonly drains: DrainRecord;
    /** The load balancer on this host, if any. The context's inventory lists only the other load balancers. */
    readonly balancer: InventoryLoadBalancer | undefined;
}

/** Whether the fence agent works at all, for a host that is not yet known to be dead. */
export async function agentFindings({ host, ports }: HostContext): Promise<Finding[]> {
    if (host.power === undefined) return [];
    try {
        await ports.power.status(host.name);
        return [];
    } catch (error) {
        if (!(error instanceof PowerError)) throw error;
        return [blocker(error.message, `fix that, or, if ${host.name} is dead, ${byHandAdvice(host)}`)];
    }
}

/** Whether the fence agent may turn the host off. */
export async function checkAgent(context: HostContext, facts: HostFacts): Promise<PowerCheck> {
    const { host, ports } = context;
    const { node, bootId, responses } = facts.alive;
    const refusal = (found: string, next: string) => ({ findings: [blocker(found, next)], isVerified: false });
    if (host.power === undefined) return refusal(`${host.name} has no power settings`, byHandAdvice(host));
    if (isOwnMachine(bootId)) return refusal(`quorate runs on ${host.name}`, "run this command from another machine");
    // If the node has another address, the inventory is outdated: the probes and power settings refer to a previous
    // machine.
    if (host.role === "worker" && node?.address !== undefined && node.address !== host.address) {
        const found = `node ${host.name} has the address ${node.address}, but the host has ${host.address}`;
        return refusal(found, `correct its address and power settings, or ${byHandAdvice(host)}`);
    }
    try {
        const verified = await isVerified(ports.power, await ports.power.read(), host.name);
        const state = await ports.power.status(host.name);
        const findings = [
            ...(verified ? [] : await unverifiedFindings(context, facts, state)),
            ...(state === "on"
                ? (await lastInstances(context)).map((found) => blocker(found, byHandAdvice(host)))
                : []),
            ...(state === "on" ? await lastBalancerFindings(context, facts) : []),
            ...findingsOf(
                "warning",
                responses
                    .slice(0, 1)
                    .map((how) => `${host.name} loses power although ${how}; see \`quorate doctor node ${host.name}\``),
            ),
        ];
        return { findings, isVerified: verified };
    } catch (error) {
        if (!(error instanceof PowerError)) throw error;
        return refusal(error.message, `fix that, or ${byHandAdvice(host)}`);
    }
}

/**
 * Reasons not to use unverified power settings, which may control another machine. quorate notices such a mistake only
 * if that machine is on, and is a reachable host of the cluster.
 */
async function unverifiedFindings(context: HostContext, { drains }: HostFacts, state: PowerState): Promise<Finding[]> {
    const { host, inventory } = context;
    const unverified = `the power settings of ${host.name} are not verified`;
    const unwatched = [...(await unreachableOthers(context)), ...(inventory.outOfService ?? [])];
    if (unwatched.length > 0) {
        const found = `${unverified}, and may control ${shortList(unwatched)} (unreachable or out of service)`;
        return [blocker(found, byHandAdvice(host))];
    }
    if (state === "off" && drains[host.name]?.fence?.method !== "agent")
        return [blocker(`${unverified}, so their report that it is off is inconclusive`, byHandAdvice(host))];
    const risk = "if they are wrong, another machine loses power, and two pods may write to one volume";
    return findingsOf("warning", [`${unverified}: ${risk}; check them before you continue`]);
}

/**
 * Reasons not to power off the last load balancer: it may still serve traffic although SSH fails. One that no longer
 * serves may be powered off.
 */
async function lastBalancerFindings(
    { host, inventory, ports }: HostContext,
    { alive, balancer }: HostFacts,
): Promise<Finding[]> {
    if (balancer === undefined) return [];
    const others = inventory.loadBalancers.filter((each) => canReplace(each, balancer)).map((each) => each.host);
    const { answers } = await queryEach(others, (name) => ports.hosts.bootId(name));
    if (Object.keys(answers).length > 0) return [];
    const found = `no load balancer but ${host.name} can serve`;
    if (alive.responses.length > 0) return [blocker(found, byHandAdvice(host))];
    return findingsOf("warning", [`${found}; if it still does, all its requests fail from now on`]);
}

/**
 * The services of which this host may run the last needed instance. They would stop if it is only unreachable, not
 * dead.
 */
async function lastInstances(context: HostContext): Promise<string[]> {
    const { host, inventory, ports } = context;
    const found: string[] = [];
    if (hasMember(inventory, host.name) && lackOfQuorumWithout(await ports.etcd.view(), host.name) !== "")
        found.push(`etcd has no quorum without ${host.name}`);
    if (host.role === "control-plane" && !(await isOtherApiServerReady(context)))
        found.push(`no API server but that of ${host.name} is ready`);
    return found;
}

/**
 * Checks `--is-off`. The operator's statement is accepted, unless a fence agent with verified settings reports that the
 * host is on.
 */
export async function checkOperator({ host, ports }: HostContext): Promise<PowerCheck> {
    const isOn = async () =>
        (await isVerified(ports.power, await ports.power.read(), host.name)) &&
        (await ports.power.status(host.name)) === "on";
    // Ignore an error of the fence agent: the BMC may have lost power with its host, which is a reason to pass
    // --is-off.
    const isContradicted = host.power !== undefined && (await isOn().catch(() => false));
    const found = blocker(`the fence agent reports that ${host.name} is on`, "run again without --is-off");
    return { findings: isContradicted ? [found] : [], isVerified: false };
}

/** Why a timer must leave the host to an operator. */
export async function unattendedFindings(
    context: HostContext,
    facts: HostFacts & Pick<PowerCheck, "isVerified">,
): Promise<Finding[]> {
    const { host, ports } = context;
    const { node, responses, witnesses } = facts.alive;
    const [down, { [host.name]: record }] = await Promise.all([
        otherDownHosts(context, facts.drains),
        ports.power.read(),
    ]);
    const entry = facts.drains[host.name];
    const isOwn = entry?.fence?.unattended === true;
    const sinceRepair = ports.clock.now().getTime() - Date.parse(record?.repairedAt ?? "");
    const reasons = [
        ...responses,
        witnesses.length < WITNESSES && `fewer than ${WITNESSES} other hosts could probe it`,
        down.length > 0 && `other hosts are down or unreachable, too (${shortList(down)})`,
        !facts.isVerified && "its power settings are not verified",
        !isOwn && entry !== undefined && `it was ${drainedText(entry)}`,
        !isOwn && node?.cordoned && `it is cordoned${node.cordonedByRun ? ` by run ${node.cordonedByRun}` : ""}`,
        !isOwn && sinceRepair < REPAIR_INTERVAL.milliseconds && `it was already repaired at ${record?.repairedAt}`,
    ].filter((reason) => typeof reason === "string");
    if (reasons.length === 0) return [];
    const next = `check the host; to power-cycle it, run \`quorate repair ${host.name}\``;
    return [blocker(`${host.name} is not Ready, but ${reasons.join(", and ")}`, next)];
}

/**
 * The other hosts that are down. A host that an operator has taken out of service does not count, but one that an
 * unattended repair has left off does.
 */
async function otherDownHosts(context: HostContext, drains: DrainRecord): Promise<string[]> {
    const { host, inventory, ports } = context;
    const [unreachable, nodes] = await Promise.all([
        unreachableOthers(context),
        ports.nodes.list({ withRequests: false }),
    ]);
    const unready = nodes.filter(({ name, ready }) => !ready && !inventory.outOfService?.includes(name));
    const unrepaired = (inventory.outOfService ?? []).filter((name) => drains[name]?.fence?.unattended);
    const down = new Set([...unreachable, ...unready.map(({ name }) => name), ...unrepaired]);
    return [...down].filter((name) => name !== host.name);
}

/** Warns of the pods that the taint does not move. */
export async function stayingPodWarnings(
    { host, ports }: HostContext,
    tolerating: readonly string[],
): Promise<Finding[]> {
    const bound = await ports.pods.obstacles([host.name]).then(
        (obstacles) => obstacles.filter(({ isBound }) => isBound).map(({ pod }) => pod),
        (error: unknown) => [`unknown (${errorLine(error)})`],
    );
    const lines = [
        tolerating.length > 0 && `pods that tolerate the taint and stay on ${host.name}: ${shortList(tolerating)}`,
        bound.length > 0 &&
            `pods that wait for ${host.name}, such as for a local volume: ${shortList([...new Set(bound)])}`,
    ];
    return findingsOf(
        "warning",
        lines.filter((line) => line !== false),
    );
}
