import { hostname } from "node:os";
import { ROLES } from "../../../model/cluster/hosts";
import { hasOwnCni } from "../../../model/cluster/network";
import { Duration } from "../../../model/duration";
import { isNode } from "../../../model/hosts";
import type { InventoryHost } from "../../../model/inventory";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import type { Io } from "../../base/io";
import { operatorName } from "../../base/operator";
import { untilOrLast } from "../../base/until";
import { blocker, type Finding, findingsOf } from "../../checks/check";
import type { DrainRecord } from "../../cluster/drains";
import type { StrandedPods } from "../../cluster/nodes";
import type { Report } from "../../cluster/report";
import { baselineOf } from "../../cluster/runBaseline";
import { distributionOf } from "../../distributions/distribution";
import type { Action, RunOutcome } from "../../engine/action";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { readDownServers } from "../../facts/disruption/readDownServers";
import type { HostContext } from "../../phases/hostScope";
import type { RunSettings } from "../../phases/runSettings";
import { refuseProblems } from "../../preflight/preflight";
import { deadHostJob, type DeadHostRequest, withFencedPorts } from "./deadHostJob";
import {
    agentFindings,
    checkAgent,
    checkOperator,
    type Liveness,
    liveness,
    signsOfHealth,
    signsOfLife,
    stayingPodWarnings,
    unattendedFindings,
} from "./fenceChecks";
import { FENCE_SEQUENCE, type FenceContext, type FenceSettings } from "./fencePhases";

// `quorate fence` handles a dead host: it makes sure that the host is powered off, and then sets the out-of-service
// taint, so that Kubernetes moves its pods and volumes. This file plans the job.

/** The options of `quorate fence` and `quorate repair`. */
export interface FenceRequest extends DeadHostRequest {
    /** The operator has turned the host off. */
    readonly isOff?: boolean;
}

/**
 * How long a dead node stays Ready: Kubernetes' default `--node-monitor-grace-period`, plus a margin for the node
 * controller.
 */
const GRACE = { default: Duration.seconds(50), margin: Duration.seconds(15) } as const;
const NO_PODS: StrandedPods = { leaving: [], tolerating: [], claims: [], unready: [] };

/** `quorate fence`. Its progress is in the record of drained hosts, so any machine can run it again. */
export const FENCE_HOST: Action<FenceContext> = {
    name: "fence",
    noun: "fence",
    command: "quorate fence",
    resumeCommand: "quorate fence",
    sequences: Object.fromEntries(ROLES.map((role) => [role, FENCE_SEQUENCE])),
    equip: withFencedPorts,
};

/**
 * @param verb `repair` is followed by the host's return
 * @throws ConfigError for an unknown host
 */
export function fenceJob(
    cluster: MaintenanceCluster,
    verb: "fence" | "repair",
    name: string,
    request: FenceRequest,
    io: Io,
): Job<FenceContext> {
    const command = `quorate ${verb}`;
    const fenced =
        verb === "fence"
            ? `${name} is off and out of service; \`quorate undrain ${name}\` returns it`
            : `${name} was dead, and is now off and fenced`;
    const summary = (outcome: RunOutcome): string => {
        if (outcome.kind === "finished") return fenced;
        return outcome.kind === "refused" ? outcome.why : `${outcome.why}; run \`${command} ${name}\` again`;
    };
    const action = { ...FENCE_HOST, noun: verb, command, summary };
    // A fence also accepts a worker that is declared out of service, because its node may still have pods.
    const outOfService = cluster.inventory.outOfService?.filter((host) => host !== name || verb === "repair");
    const withHost = { ...cluster, inventory: { ...cluster.inventory, outOfService } };
    const job = deadHostJob<FenceContext>(withHost, command, name, request, io, async (found) => {
        const { serving, drains, stoppedRun, warn, report } = found;
        // Leave out a load balancer on the dead host, which cannot be reconfigured.
        const loadBalancers = serving.inventory.loadBalancers.filter(({ host }) => host !== name);
        const inventory = { ...serving.inventory, loadBalancers };
        const ports = serving.ports(undefined, warn, inventory);
        const host = inventoryHost(inventory, name);
        const context = { inventory, ports, settings: found.settings, host };
        let alive = await liveness(context);
        // A node stays Ready for a while after its host has died.
        if (alive.node?.ready && alive.responses.length === 0) {
            if (!request.isOff) refuseProblems(verb, await agentFindings(context));
            alive = await settledLiveness(context, report);
        }
        refuseProblems(verb, healthFindings(host, alive, drains, request));
        const facts = { alive, drains, balancer: serving.inventory.loadBalancers.find((each) => each.host === name) };
        const { findings, isVerified } = await (request.isOff ? checkOperator(context) : checkAgent(context, facts));
        const pods = alive.node ? await ports.nodes.strandedPods(name) : NO_PODS;
        const slowBoot = `run ${stoppedRun} has stopped at ${name}; check on its console that it is not booting or updating its firmware`;
        refuseProblems(verb, [
            ...(request.unattended ? await unattendedFindings(context, { ...facts, isVerified }) : []),
            ...findings.filter(({ severity }) => severity === "problem" || !request.unattended),
            ...findingsOf("warning", stoppedRun === undefined || request.isOff ? [] : [slowBoot]),
            ...(alive.node ? await stayingPodWarnings(context, pods.tolerating) : []),
        ]).forEach((warning) => warn(warning));
        const reason = request.reason ?? (request.unattended ? "unattended repair" : undefined);
        const settings: FenceSettings = {
            ...found.settings,
            ...(await lastKnownState(context, alive, pods)),
            drain: { by: `${operatorName(io.environment)}@${hostname()}`, reason },
            fence: { method: request.isOff ? "operator" : "agent", ...(request.unattended && { unattended: true }) },
            isVerified,
            isInRun: stoppedRun !== undefined,
            claims: pods.claims,
        };
        return {
            action,
            context: { inventory, ports, settings },
            plan: { steps: [{ role: host.role, hosts: [name] }], skipped: [] },
            heading: `Would ${verb}:`,
            text: `${name} (${host.role}): ${planSteps(host, verb, request, pods).join(", ")}`,
        };
    });
    return { ...job, needsConsent: true };
}

function planSteps(host: InventoryHost, verb: string, { isOff }: FenceRequest, { leaving }: StrandedPods): string[] {
    return [
        isOff ? "take your word that it is off" : "cut its power",
        ...(isNode(host) ? [`force-delete its pods (${leaving.length}) regardless of PodDisruptionBudgets`] : []),
        verb === "repair" ? "turn it on, verify it, and return it to service" : "and keep it out of service",
    ];
}

/** Waits until the node is NotReady, for at most its grace period, and probes the host again. */
async function settledLiveness(context: HostContext, report: Report): Promise<Liveness> {
    const { host, inventory, ports } = context;
    await untilOrLast({
        deadline: Duration.milliseconds(inventory.nodeGracePeriodMs ?? GRACE.default.milliseconds).plus(GRACE.margin),
        clock: ports.clock,
        observe: () => ports.nodes.node(host.name),
        satisfied: (node) => !node?.ready,
        describe: () => `${host.name} is unreachable, but its node is still Ready`,
        report,
    });
    return liveness(context);
}

function healthFindings(
    { name }: InventoryHost,
    alive: Liveness,
    drains: DrainRecord,
    request: FenceRequest,
): Finding[] {
    const signs = request.isOff ? signsOfLife(alive) : signsOfHealth(alive);
    if (signs.length === 0) return [];
    const next = Object.hasOwn(drains, name)
        ? `to return it to service, run \`quorate undrain ${name}\``
        : `for a running host, use \`quorate drain ${name}\` or \`quorate reboot ${name}\``;
    return [blocker(`${name} is not ${request.isOff ? "off" : "dead"}: ${signs.join(", and ")}`, next)];
}

/**
 * Estimates what worked before the host died, so that the verification after its return requires no more than that. The
 * host cannot be queried, so this uses its pods' last status, and what works on the other hosts.
 */
async function lastKnownState(
    { host, inventory, ports }: HostContext,
    { witnesses }: Liveness,
    { unready }: StrandedPods,
): Promise<Pick<RunSettings, "baseline" | "reachable">> {
    const peer = inventory.hosts.find((each) => isNode(each) && witnesses.includes(each.name));
    const readDown = async () => readDownServers(await ports.balancers.observe(), ports);
    const [down, reached] = await Promise.all([
        host.ingress && distributionOf(inventory).hasAvailabilityGaps ? readDown().catch(() => []) : [],
        peer && isNode(host) && hasOwnCni(inventory)
            ? ports.hosts.reachable(peer.name).catch(() => undefined)
            : undefined,
    ]);
    const backends = new Set(down.filter((server) => server.host !== host.name).map(({ backend }) => backend));
    const downServers = [...backends].map((backend) => ({ backend, host: host.name }));
    return {
        baseline: { ...baselineOf([]), unready: { [host.name]: [...unready] }, downServers },
        ...(reached && { reachable: { [host.name]: reached } }),
    };
}
