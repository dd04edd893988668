import { hostname } from "node:os";
import { isNode } from "../../../model/hosts";
import type { Io } from "../../base/io";
import { operatorName } from "../../base/operator";
import { RefusedError } from "../../base/refusedError";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { GATE } from "../../checks/checks";
import { timeoutAdvice } from "../../checks/hostsReachable";
import { reasons } from "../../checks/evaluate";
import { bootObjections } from "../../checks/packages";
import { surgingPods, withoutSurging } from "../../checks/disruption/singlePods";
import { drainedText, markDrained } from "../../cluster/drains";
import { outagesOf } from "../../cluster/outages";
import type { Report } from "../../cluster/report";
import { remediesFor } from "../../distributions/distribution";
import { rollingDowntime } from "../../rolling/downtime";
import { DRAINING, type DrainRequest, drainSettings, judgeDrains } from "../../rolling/draining";
import { declaredGates } from "../../rolling/gates";
import { plannedHosts } from "../../engine/plan";
import { MOVE } from "../../rolling/planText";
import { rollingJob } from "../../rolling/jobs";
import { withoutDeclared } from "../../rolling/outOfService";
import { refuseUnknownHosts, rollingAction } from "../../rolling/rolling";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { writeSettings } from "../../phases/runSettings";
import { settleBefore } from "../../rolling/settle";
import { BEFORE_SHUTDOWN } from "../../rolling/beforeShutdown";
import { gatherDisruptionFacts } from "../../facts/disruption/gatherDisruptionFacts";
import { rebootObstacles } from "../../facts/disruption/rebootObstacles";
import type { RollingContext } from "../../phases/hostScope";
import { drainSequence } from "./drainPhases";
import { readDrainSettings } from "./record";

/** What the operator asks of `quorate drain` and `quorate undrain`. */
export interface HostRequest extends DrainRequest {
    readonly reason?: string;
}

/** `quorate drain`: the first half of a reboot. */
export const DRAIN_HOST = rollingAction({
    ...DRAINING,
    name: "drain",
    noun: "drain",
    command: "quorate drain",
    takesDrainedHosts: true,
    journal: { write: writeSettings, read: readDrainSettings },
    sequences: Object.fromEntries(Object.entries(BEFORE_SHUTDOWN).map(([role, away]) => [role, drainSequence(away)])),
    downtime: rollingDowntime(({ inventory, settings }, _, host) =>
        outagesOf(inventory, host, ["ingress"], settings.baseline?.downServers),
    ),
    // Storage that misses a drained host stays degraded until it is back, and must not keep that host from being drained again.
    async awaitNext(run, next) {
        return (await areDrained(run, next)) ? "" : ((await DRAINING.awaitNext?.(run, next)) ?? "");
    },
    // The same goes for the alerts about it. Pod gates still apply: the node may have been uncordoned since.
    gates: (run) =>
        declaredGates(run).map((gate) => ({
            ...gate,
            blockers: async () =>
                !gate.isPerNode && (await areDrained(run, plannedHosts(run.plan))) ? [] : gate.blockers(),
        })),
    // The last gate has checked the cluster without the host.
    verify: () => Promise.resolve(""),
    cleanUp: async (run) =>
        DRAINING.cleanUp?.({ ...run, inventory: markDrained(run.inventory, await run.ports.drains.read()) }),
    words: {
        would: "Would take out of service",
        sequences: {
            worker: [MOVE.pods, "and keep it out of rotation"],
            "control-plane": [MOVE.pods, MOVE.api, "stop its API server, and keep it out of rotation"],
            etcd: [MOVE.leadership, "and record it as drained"],
            "load-balancer": [MOVE.vip, "and record it as drained"],
        },
        nothing: "Nothing to drain.",
        finished: "the host is drained and can be shut down; `quorate undrain` returns it to service",
        left: "do not shut down",
    },
});

async function areDrained({ ports }: RollingContext, hosts: readonly string[]): Promise<boolean> {
    const record = await ports.drains.read();
    return hosts.every((host) => Object.hasOwn(record, host));
}

/** @throws ConfigError for an unknown host */
export function drainJob(cluster: MaintenanceCluster, host: string, options: HostRequest, io: Io): Job<RollingContext> {
    refuseUnknownHosts([host], withoutDeclared(cluster, options).inventory, "");
    const drain = { by: `${operatorName(io.environment)}@${hostname()}`, reason: options.reason };
    const settings = { ...drainSettings(options), drain };
    const request = { ...options, host: [host] };
    return rollingJob(
        cluster,
        { action: DRAIN_HOST, settings, request, needs: ({ name }) => name === host },
        io,
        (context, runId, report) => {
            // By the declared shape: the gates explain what another drained host prevents.
            const outages = outagesOf(cluster.inventory, host).filter(({ affects }) => affects.includes("api"));
            if (outages.length === 0) return planDrain(context, host, runId, report);
            const next =
                "nothing was changed; no other host can take over, so announce the downtime and shut the host down by hand";
            throw new RefusedError(
                "drain",
                outages.map(({ detail }) => detail),
                next,
            );
        },
    );
}

async function planDrain({ inventory, ports, settings }: RollingContext, name: string, runId: string, report: Report) {
    const host = inventoryHost(inventory, name);
    const steps = [{ role: host.role, hosts: [name] }];
    const earlier = (await ports.drains.read())[name];
    const drained = isNode(host) && earlier === undefined ? [name] : [];
    const wanted = { drained, sentinelOf: [], underWay: [], beforePlan: { report, strict: settings.strict } };
    const gather = () => gatherDisruptionFacts(inventory, { ...ports, ...ports.survey?.() }, wanted);
    const facts = await (earlier ? gather() : settleBefore(gather, ports, report));
    const failure = facts.unreachable[name];
    if (failure !== undefined) {
        const declare = remediesFor(inventory).editKey(
            "if it is a worker that stays down, set its `outOfService: true`",
        );
        const next = earlier ? `it stays ${drainedText(earlier)}` : declare;
        throw new RefusedError(
            "drain",
            [failure],
            `only a running host can be drained${timeoutAdvice(failure)}; ${next}`,
        );
    }
    const { objections, warnings } = earlier
        ? {
              objections: reasons(GATE, { ...facts, runId, going: [name], allowsDowntime: true }),
              warnings: [`${name} was already ${drainedText(earlier)}; repeating the drain`],
          }
        : judgeDrains(steps, settings.surge ? withoutSurging(facts) : facts, { policy: settings.policy, runId });
    const all = [...objections, ...(await rebootObstacles(ports.hosts, [name], []))];
    if (all.length > 0) return { kind: "refused", objections: all } as const;
    // The repair may be meant to fix these.
    const atBoot = [
        ...bootObjections(name, await ports.hosts.packageState(name)),
        ...(await rebootObstacles(ports.hosts, [name])),
    ];
    const surged = settings.surge ? surgingPods(facts, [name]) : [];
    return {
        kind: "plan" as const,
        plan: { steps, skipped: [], ...(surged.length > 0 && { surged }) },
        warnings: [...warnings, ...atBoot],
        baseline: facts.baseline,
        ...(earlier === undefined && { drainFacts: facts, probed: drained }),
    };
}
