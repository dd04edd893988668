import { isNode } from "../../../model/hosts";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import type { Io } from "../../base/io";
import type { ClusterPorts } from "../../ports/clusterPorts";
import { drainedText, type DrainRecord } from "../../ports/drains";
import { baselineOf, type RunBaseline } from "../../ports/runBaseline";
import { distributionOf } from "../../ports/distributions/distribution";
import { awaitWorkloads } from "../../rolling/awaitWorkloads";
import { recordRemainingFaults } from "../../rolling/causedFaults";
import { drainSettings } from "../../rolling/draining";
import { hostsIn } from "../../engine/journal/runState";
import { stepLines } from "../../engine/planLines";
import { possibleSteps } from "../../rolling/planText";
import { leaseJob } from "../../rolling/jobs";
import { withoutDeclared } from "../../rolling/outOfService";
import { refuseUnknownHosts, rollingAction } from "../../rolling/rolling";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { settleAfter } from "../../rolling/settle";
import { readDownServers } from "../../checks/facts/disruption/readDownServers";
import type { RollingContext } from "../../phases/hostScope";
import { refuseDeclaredOut } from "./deadHostJob";
import type { HostRequest } from "./drain";
import { UNDRAIN_SEQUENCES } from "./undrainPhases";
import { podFaults } from "../../drain/podFaults";

/** `quorate undrain`: the second half of a reboot. It has no gate, because an unhealthy cluster needs its host all the more. */
export const UNDRAIN_HOST = rollingAction({
    name: "undrain",
    noun: "return",
    command: "quorate undrain",
    takesDrainedHosts: true,
    sequences: UNDRAIN_SEQUENCES,
    verify: async (run, hosts) => (await settleAfter(run, hosts)) || awaitWorkloads(run, []),
    async cleanUp(run) {
        const returned = hostsIn(run.journal.entries, ["done"]);
        if (returned.length > 0) await recordRemainingFaults(run, returned);
    },
    words: {
        would: "Would return to service",
        sequences: {
            worker: ["verify it, uncordon it, and return it to rotation"],
            "control-plane": ["start its API server, verify it, uncordon it, and return it to rotation"],
            etcd: ["wait until its member is healthy"],
            "load-balancer": ["wait until it can serve again, and allow the VIP to fail over to it"],
        },
        nothing: "Nothing to do: the host is not drained.",
        finished: "the host is back in service",
        left: "still drained",
        retry: (host) => `fix the cause, then run \`quorate undrain ${host}\` again`,
    },
});

/** @throws ConfigError for an unknown host */
export function undrainJob(
    cluster: MaintenanceCluster,
    host: string,
    options: HostRequest,
    io: Io,
): Job<RollingContext> {
    refuseDeclaredOut(cluster, host);
    refuseUnknownHosts([host], withoutDeclared(cluster, options).inventory);
    const settings = { ...drainSettings(options), sigtermDelay: undefined };
    const request = { ...options, host: [host] };
    const { words } = UNDRAIN_HOST;
    return leaseJob(
        cluster,
        { action: UNDRAIN_HOST, settings, request, needs: ({ name }) => name === host },
        io,
        async (context) => {
            const entry = (await context.ports.drains.read())[host];
            const { role } = inventoryHost(context.inventory, host);
            const isOut = entry !== undefined || (await isOutOfRotation(context.ports, host));
            const plan = { steps: isOut ? [{ role, hosts: [host] }] : [], skipped: [] };
            if (!isOut) return { plan, findings: [], settings, text: words.nothing };
            const accepted = options.acceptFaults?.filter((run) => run === entry?.runId).slice(0, 1) ?? [];
            const isAccepted = accepted.length > 0;
            const lines = stepLines(
                plan.steps,
                () => `${host} (${role}): ${entry?.fence ? "turn it on, " : ""}${possibleSteps(words.sequences)[role]}`,
            );
            const baseline = await baselineFor(context, host, isAccepted ? undefined : entry);
            return {
                plan,
                findings: [],
                text: [
                    ...lines,
                    entry ? `It was ${drainedText(entry)}, in run ${entry.runId}.` : "It is out of rotation.",
                ].join("\n"),
                settings: { ...settings, baseline, ...(isAccepted && { settledRuns: accepted }) },
                verification: isAccepted ? { probed: isNode({ role }) ? [host] : [] } : undefined,
            };
        },
    );
}

/** Whether a load balancer has one of the host's servers in `drain` or `maint`, as after a recovery. */
export async function isOutOfRotation({ balancers }: Pick<ClusterPorts, "balancers">, name: string): Promise<boolean> {
    const servers = (await balancers.observe()).flatMap((view) => view.servers);
    return servers.some(({ host, administrative }) => host === name && administrative !== "ready");
}

/** The other hosts count as they are now. So does this one, unless `before` has its state before the drain. */
export async function baselineFor(
    { inventory, ports }: RollingContext,
    host: string,
    before: DrainRecord[string] | undefined,
): Promise<RunBaseline> {
    const baseline = before
        ? { ...baselineOf([]), unready: { [host]: before.unready } }
        : baselineOf(await podFaults(ports, [host]));
    const balancers = await ports.balancers.observe();
    const otherOut = balancers
        .flatMap(({ servers }) => servers)
        .filter((server) => server.host !== host && server.administrative !== "ready")
        .map((server) => ({ backend: server.backend, host: server.host }));
    if (!distributionOf(inventory).hasAvailabilityGaps) return { ...baseline, downServers: otherOut };
    const down = [...otherOut, ...(await readDownServers(balancers, ports))];
    if (before === undefined) return { ...baseline, downServers: down };
    const own = before.downIn.map((backend) => ({ backend, host }));
    return { ...baseline, downServers: [...down.filter((server) => server.host !== host), ...own] };
}
