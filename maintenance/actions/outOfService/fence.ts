import { ROLES } from "../../../model/cluster/hosts";
import { hasOwnCni } from "../../../model/cluster/network";
import { Duration } from "../../../model/duration";
import { isNode } from "../../../model/hosts";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import type { Io } from "../../base/io";
import { operatorAddress } from "../../base/operator";
import { untilOrLast } from "../../base/until";
import type { StrandedPods } from "../../ports/nodes";
import type { Report } from "../../ports/report";
import { baselineOf } from "../../ports/runBaseline";
import { distributionOf } from "../../ports/distributions/distribution";
import type { Action, RunOutcome } from "../../engine/action";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { readDownServers } from "../../checks/facts/disruption/readDownServers";
import type { HostContext } from "../../phases/hostScope";
import type { RunSettings } from "../../phases/runSettings";
import { evaluateChecks, refuseProblems } from "../../rolling/preflight/preflight";
import { deadHostJob, type DeadHostRequest, withGuardedPorts } from "./deadHostJob";
import { FENCE_PREFLIGHT } from "./fenceChecks";
import { FENCE_SEQUENCE, type FenceContext, type FenceSettings } from "./fencePhases";
import { type Liveness, liveness } from "./liveness";
import { type PlannedFence, powerFindings, readPower } from "./powerChecks";

// `quorate fence` handles a dead host: it makes sure that the host is powered off, and then sets the out-of-service
// taint, so that Kubernetes moves its pods and volumes. This file plans the job.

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
    equip: withGuardedPorts,
};

/**
 * @param verb `repair` is followed by the host's return
 * @throws ConfigError for an unknown host
 */
export function fenceJob(
    cluster: MaintenanceCluster,
    verb: "fence" | "repair",
    name: string,
    request: DeadHostRequest,
    io: Io,
): Job<FenceContext> {
    const command = `quorate ${verb}`;
    const fenced =
        verb === "fence"
            ? `${name} is off and out of service; \`quorate undrain ${name}\` returns it`
            : `${name} was dead, and is now off and fenced`;
    const summary = (outcome: RunOutcome): string => {
        if (outcome.kind === "finished") return fenced;
        return outcome.kind === "refused"
            ? outcome.why
            : `${outcome.why}; run \`${sameCommand(verb, name, request)}\` again`;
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
        const [probed, power] = await Promise.all([liveness(context), readPower(context, request)]);
        const balancer = serving.inventory.loadBalancers.find((each) => each.host === name);
        const facts = { ...context, request, power, drains, balancer, stoppedRun };
        const alive = await settledLiveness({ ...facts, alive: probed, tolerating: [] }, report);
        const pods = alive.node ? await ports.nodes.strandedPods(name) : NO_PODS;
        const findings = await evaluateChecks(FENCE_PREFLIGHT, { ...facts, alive, tolerating: pods.tolerating });
        refuseProblems(verb, findings).forEach((warning) => warn(warning));
        const reason = request.reason ?? (request.unattended ? "unattended repair" : undefined);
        const settings: FenceSettings = {
            ...found.settings,
            ...(await lastKnownState(context, alive, pods)),
            drain: { by: operatorAddress(io.environment), reason },
            fence: request.isOff
                ? { method: "operator" }
                : {
                      method: "agent",
                      settingsHash: await ports.power.settingsHash(name),
                      ...(request.unattended && { unattended: true }),
                  },
            isVerified: power.isVerified,
            hasResponded: alive.responses.length > 0,
            isRepair: verb === "repair",
            isInRun: stoppedRun !== undefined,
            claims: pods.claims,
        };
        return {
            action,
            context: { inventory, ports, settings },
            plan: { steps: [{ role: host.role, hosts: [name] }], skipped: [] },
            heading: `Would ${verb}:`,
            text: `${name} (${host.role}): ${planSteps({ ...context, request, power }, verb, pods).join(", ")}`,
        };
    });
    return { ...job, needsConsent: true };
}

/** The command line that continues an interrupted fence or repair. */
export function sameCommand(verb: string, host: string, { isOff, acceptUnverifiedPower }: DeadHostRequest): string {
    const consent = isOff ? " --is-off" : acceptUnverifiedPower ? " --accept-unverified-power" : "";
    return `quorate ${verb} ${host}${consent}`;
}

function planSteps(
    { host, request, power }: Pick<PlannedFence, "host" | "request" | "power">,
    verb: string,
    { leaving }: StrandedPods,
): string[] {
    const powerOff = power.state === "off" ? "confirm that it is off" : "cut its power";
    return [
        request.isOff ? "take your word that it is off" : powerOff,
        ...(isNode(host) ? [`force-delete its pods (${leaving.length}) regardless of PodDisruptionBudgets`] : []),
        verb === "repair" ? "turn it on, verify it, and return it to service" : "and keep it out of service",
    ];
}

/**
 * A node stays Ready for a while after its host has died. Waits for at most that grace period, and probes the host
 * again, unless its power settings refuse the fence anyway.
 */
async function settledLiveness(fence: PlannedFence, report: Report): Promise<Liveness> {
    const { host, inventory, ports, alive } = fence;
    if (!alive.node?.ready || alive.responses.length > 0) return alive;
    if ((await powerFindings(fence)).some(({ severity }) => severity === "problem"))
        return { ...alive, isUnsettled: true };
    await untilOrLast({
        deadline: Duration.milliseconds(inventory.nodeGracePeriodMs ?? GRACE.default.milliseconds).plus(GRACE.margin),
        clock: ports.clock,
        observe: () => ports.nodes.node(host.name),
        satisfied: (node) => !node?.ready,
        describe: () => `${host.name} is unreachable, but its node is still Ready`,
        report,
    });
    return liveness(fence);
}

/**
 * Estimates what worked before the host died, so that the verification after its return requires no more than that. The
 * host cannot be queried, so this uses its pods' last status, and what works on the other hosts.
 */
export async function lastKnownState(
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
