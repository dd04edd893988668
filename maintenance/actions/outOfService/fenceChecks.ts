import { Duration } from "../../../model/duration";
import { hasMember } from "../../../model/inventory";
import { errorLine } from "../../base/errors";
import { shortList } from "../../base/shortList";
import { blocker, type Finding, findingsOf } from "../../base/check";
import { canReplace } from "../../checks/disruption/drainedPeers";
import { drainedText } from "../../ports/drains";
import { queryEach } from "../../base/concurrently";
import { lackOfQuorumWithout } from "../../phases/etcd/preflight";
import type { HostContext } from "../../phases/hostScope";
import { isOtherApiServerReady } from "../../phases/lastChecks";
import type { PreflightCheck } from "../../rolling/preflight/check";
import { signsOfHealth, signsOfLife, unreachableOthers, WITNESSES } from "./liveness";
import { adviceIfDead, type PlannedFence, powerFindings, wasTurnedOff } from "./powerChecks";
import { podObstacles } from "../../drain/podObstacles";

/** The minimum time between two unattended repairs of one host. */
const REPAIR_INTERVAL = Duration.seconds(24 * 3600);

/** The preflight checks of `quorate fence` and `quorate repair`, in the order in which findings are printed. */
export const FENCE_PREFLIGHT: readonly PreflightCheck<PlannedFence>[] = [
    { name: "the host's health", evaluate: healthFindings },
    { name: "the conditions of an unattended repair", evaluate: unattendedFindings },
    { name: "the power settings", evaluate: powerFindings },
    { name: "etcd and the API servers", evaluate: lastInstanceFindings },
    { name: "the other load balancers", evaluate: lastBalancerFindings },
    { name: "the host's pods", evaluate: stayingPodWarnings },
];

function cutsPower({ request, power }: PlannedFence): boolean {
    return !request.isOff && power.state === "on";
}

function healthFindings(fence: PlannedFence): Finding[] {
    const { host, alive, drains, request, stoppedRun } = fence;
    const { name } = host;
    const signs = request.isOff ? signsOfLife(alive) : signsOfHealth(alive);
    if (signs.length > 0) {
        const next = Object.hasOwn(drains, name)
            ? `to return it to service, run \`quorate undrain ${name}\``
            : `for a running host, use \`quorate drain ${name}\` or \`quorate reboot ${name}\``;
        if (alive.isUnsettled)
            return [blocker(`${name} is unreachable, but its node is still Ready`, "it may have only just died")];
        return [blocker(`${name} is not ${request.isOff ? "off" : "dead"}: ${signs.join(", and ")}`, next)];
    }
    if (!cutsPower(fence) || request.unattended) return [];
    const [response] = alive.responses;
    const warnings = [
        response && `${name} loses power although ${response}; see \`quorate doctor node ${name}\``,
        stoppedRun &&
            `run ${stoppedRun} has stopped at ${name}; check on its console that it is not booting or updating its firmware`,
    ].filter((line) => line !== undefined);
    return findingsOf("warning", warnings);
}

/** The last load balancer may still serve traffic although SSH fails. One that does not serve may be powered off. */
async function lastBalancerFindings(fence: PlannedFence): Promise<Finding[]> {
    const { host, inventory, ports, alive, balancer } = fence;
    if (balancer === undefined || !cutsPower(fence)) return [];
    const others = inventory.loadBalancers.filter((each) => canReplace(each, balancer)).map((each) => each.host);
    const { answers } = await queryEach(others, (name) => ports.hosts.bootId(name));
    if (Object.keys(answers).length > 0) return [];
    const found = `no load balancer but ${host.name} can serve`;
    if (alive.responses.length > 0) return [blocker(found, adviceIfDead(fence))];
    return findingsOf("warning", [`${found}; if it still does, all its requests fail from now on`]);
}

/** The services would stop if the host is only unreachable, not dead. */
async function lastInstanceFindings(fence: PlannedFence): Promise<Finding[]> {
    if (!cutsPower(fence)) return [];
    return (await lastInstances(fence)).map((found) => blocker(found, adviceIfDead(fence)));
}

/** Describes the services of which this host may run the last needed instance. */
export async function lastInstances(context: HostContext): Promise<string[]> {
    const { host, inventory, ports } = context;
    const found: string[] = [];
    if (hasMember(inventory, host.name) && lackOfQuorumWithout(await ports.etcd.view(), host.name) !== "")
        found.push(`etcd has no quorum without ${host.name}`);
    if (host.role === "control-plane" && !(await isOtherApiServerReady(context)))
        found.push(`no API server but that of ${host.name} is ready`);
    return found;
}

/** Why a timer must leave the host to an operator. Nothing keeps it from returning a host that it has turned off. */
async function unattendedFindings(fence: PlannedFence): Promise<Finding[]> {
    const { host, ports, request, alive, power, drains } = fence;
    const { node, responses, witnesses } = alive;
    const entry = drains[host.name];
    const isOwn = entry?.fence?.unattended === true;
    if (!request.unattended || (isOwn && power.isVerified && wasTurnedOff(fence))) return [];
    const [down, { [host.name]: record }] = await Promise.all([otherDownHosts(fence), ports.power.read()]);
    const sinceRepair = ports.clock.now().getTime() - Date.parse(record?.repairedAt ?? "");
    const reasons = [
        ...responses,
        witnesses.length < WITNESSES && `fewer than ${WITNESSES} other hosts could probe it`,
        down.length > 0 && `other hosts are down or unreachable, too (${shortList(down)})`,
        power.state !== undefined && !power.isVerified && "its power settings are not verified",
        power.state === "off" && power.isVerified && "it is off or suspended, and quorate did not turn it off",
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
async function otherDownHosts(fence: PlannedFence): Promise<string[]> {
    const { host, inventory, ports, drains } = fence;
    const [unreachable, nodes] = await Promise.all([
        unreachableOthers(fence),
        ports.nodes.list({ withRequests: false }),
    ]);
    const unready = nodes.filter(({ name, ready }) => !ready && !inventory.outOfService?.includes(name));
    const unrepaired = (inventory.outOfService ?? []).filter((name) => drains[name]?.fence?.unattended);
    const down = new Set([...unreachable, ...unready.map(({ name }) => name), ...unrepaired]);
    return [...down].filter((name) => name !== host.name);
}

/** Warns of the pods that the taint does not move. */
async function stayingPodWarnings({ host, ports, alive, tolerating }: PlannedFence): Promise<Finding[]> {
    if (alive.node === undefined) return [];
    const bound = await podObstacles(ports, [host.name]).then(
        (obstacles) => obstacles.filter(({ isBound }) => isBound).map(({ pod }) => pod),
        (error: unknown) => [`unknown (${errorLine(error)})`],
    );
    const lines = [
        tolerating.length > 0 && `pods that tolerate the taint and stay on ${host.name}: ${shortList(tolerating)}`,
        bound.length > 0 &&
            `pods that wait for ${host.name}, such as for a local volume: ${shortList([...new Set(bound)])}`,
    ].filter((line) => line !== false);
    return findingsOf("warning", lines);
}
