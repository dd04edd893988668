import { isNode } from "../../../model/hosts";
import { BlockedError } from "../../base/errors";
import type { Io } from "../../base/io";
import type { Finding } from "../../base/check";
import { outagesOf } from "../../ports/outages";
import type { Sequences } from "../../engine/action";
import { rollingDowntime } from "../../rolling/rollingDowntime";
import { DRAINING, type DrainRequest, drainSettings, isSelectedWorker, selectedHosts } from "../../rolling/draining";
import { declaredGates } from "../../rolling/preflight/gates";
import { plannedHosts, type RunPlan } from "../../engine/plan";
import { MOVE } from "../../rolling/planText";
import { restoreSpread } from "../../rolling/restoreSpread";
import { rollingJob } from "../../rolling/jobs";
import { type RollingAction, rollingAction } from "../../rolling/rolling";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { settleBefore } from "../../rolling/settle";
import { BEFORE_SHUTDOWN } from "../../rolling/beforeShutdown";
import { withBatchFacts } from "../../checks/facts/disruption/gatherBatchFacts";
import { gatherDisruptionFacts } from "../../checks/facts/disruption/gatherDisruptionFacts";
import { takeAddressBack } from "../../phases/address/moveAddresses";
import { awaitMember } from "../../phases/etcd/awaitMember";
import { rebootHost } from "../../phases/host/rebootHost";
import type { RollingContext } from "../../phases/hostScope";
import { awaitNode, nodeReady } from "../../phases/node/awaitNode";
import { verifyNetwork } from "../../phases/node/verifyNetwork";
import { uncordon } from "../../phases/node/cordon";
import { awaitBalancer } from "../../phases/traffic/awaitBalancer";
import { restoreApi, restoreIngress, verifyIngress } from "../../phases/traffic/restoreTraffic";
import { planReboot } from "./planReboot";
import { withCachedReads } from "../../ports/clusterPorts";

/** The options of `quorate reboot`. */
export interface RebootRequest extends DrainRequest {
    readonly onlyRequired: boolean;
    readonly verifyPower?: boolean;
}

/** What a reboot does with a host of each role. */
export const REBOOT_SEQUENCES = {
    worker: {
        away: BEFORE_SHUTDOWN.worker,
        change: rebootHost,
        back: [[nodeReady], [awaitNode, verifyNetwork, verifyIngress], [uncordon], [restoreIngress]],
    },
    "control-plane": {
        away: BEFORE_SHUTDOWN["control-plane"],
        change: rebootHost,
        back: [
            [nodeReady],
            [awaitNode, awaitBalancer, verifyNetwork, verifyIngress],
            [uncordon],
            [restoreIngress, restoreApi],
            [takeAddressBack],
        ],
    },
    etcd: {
        away: BEFORE_SHUTDOWN.etcd,
        change: rebootHost,
        back: [[awaitMember]],
    },
    "load-balancer": {
        away: BEFORE_SHUTDOWN["load-balancer"],
        change: rebootHost,
        back: [[awaitBalancer], [takeAddressBack]],
    },
} as const satisfies Sequences;

/** `quorate reboot`: a rolling reboot that fails no request. */
export const REBOOT = rollingAction({
    ...DRAINING,
    afterHosts: restoreSpread,
    name: "reboot",
    noun: "reboot",
    command: "quorate reboot",
    sequences: REBOOT_SEQUENCES,
    gates: declaredGates,
    downtime: rollingDowntime(({ inventory, settings }, _, host) =>
        outagesOf(inventory, host, undefined, settings.baseline?.downServers),
    ),
    words: {
        would: "Would reboot",
        sequences: {
            worker: [MOVE.pods, "reboot it, verify it, and return it to service"],
            "control-plane": [MOVE.pods, MOVE.api, "reboot it, verify it, and return it to service"],
            etcd: [MOVE.leadership, "reboot it, and wait until its member is healthy"],
            "load-balancer": [MOVE.vip, "reboot it, and wait until it can serve again"],
        },
        nothing: "Nothing to reboot.",
        finished: "all hosts of the plan are rebooted",
        left: "not rebooted",
    },
    skips: ({ settings }, because) => because instanceof BlockedError && settings.policy === "skip",
});

/** Customizes the reboot job for another action that is planned in the same way. */
interface RebootVariant {
    readonly action: RollingAction;
    /** Returns the selected hosts that the action skips, and its own preflight findings. */
    select(
        context: RollingContext,
        selected: readonly string[],
    ): Promise<Pick<RunPlan, "skipped"> & { readonly findings: readonly Finding[] }>;
}

/** @throws ConfigError for an unknown host */
export function rebootJob(
    cluster: MaintenanceCluster,
    request: RebootRequest,
    io: Io,
    variant?: RebootVariant,
): Job<RollingContext> {
    const { host: hosts, role: roles, onlyRequired, maxParallelWorkers, policy, surge: withSurge } = request;
    return rollingJob(
        cluster,
        {
            action: variant?.action ?? REBOOT,
            settings: drainSettings(request),
            request,
            needs: isSelectedWorker(request),
        },
        io,
        async (context, runId, report) => {
            const { inventory, ports } = context;
            const chosen = selectedHosts(inventory, hosts, roles);
            const selected = chosen.map(({ name }) => name);
            const { skipped = [], findings = [] } = (await variant?.select(context, selected)) ?? {};
            const wanted = {
                drained: chosen.filter(isNode).map(({ name }) => name),
                rebootRequiredOf: onlyRequired ? inventory.hosts.map(({ name }) => name) : [],
                beforePlan: { report, strict: request.strict, surge: request },
            };
            const gather = () => gatherDisruptionFacts(inventory, withCachedReads(ports), wanted);
            const facts = await withBatchFacts(await settleBefore(gather, ports, report), ports, request);
            const selection = { hosts, roles, onlyRequired, skipped };
            const planned = planReboot(facts, { selection, maxParallelWorkers, policy, surge: withSurge, runId });
            const goingDown = plannedHosts(planned.plan);
            const restarts = goingDown.map((host) => ({ host, boots: true }));
            const probed = wanted.drained.filter((name) => goingDown.includes(name));
            return {
                ...planned,
                findings: [...findings, ...planned.findings],
                disruption: { facts, drains: true, restarts },
                verification: { sequences: REBOOT_SEQUENCES, probed },
            };
        },
    );
}
