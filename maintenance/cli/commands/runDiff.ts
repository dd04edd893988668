import { reconcileJob } from "../../actions/reconcile/reconcile";
import { needsRepairWithoutApi, reconcileWithoutApiJob } from "../../actions/reconcile/withoutApi";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { markDrained } from "../../ports/drains";
import { knownDrains, readDrains } from "../../rolling/drained";
import { withoutDeclared } from "../../rolling/outOfService";
import { refuseUnknownHosts } from "../../rolling/rolling";
import { run } from "../../engine/run";
import { gatherDrift } from "../../checks/facts/gatherDrift";
import { plural } from "../../report/availability/words";
import { driftText } from "../../report/driftText";
import type { Paint } from "../../report/paint";
import type { ClusterOptions } from "../options/commonOptions";
import type { RunOptions } from "../options/runOptions";
import { type HostSelection, resolveHosts } from "../hostSelection";
import { sessionOf, withCluster, probedSession } from "../session";
import { skipOutOfService } from "../skippedWorkers";
import { printResult } from "../printResult";

/** Prints the drift, and returns the exit status. @throws ConfigError */
export function runDiff(options: ClusterOptions & HostSelection, io: Io): Promise<number> {
    return withCluster(options, io, async (cluster) => {
        const inventory = skipOutOfService(markDrained(cluster.inventory, await knownDrains(cluster)), io);
        const { host } = await resolveHosts(options, cluster);
        refuseUnknownHosts(host, inventory);
        const ports = { drift: cluster.recovery.drift, nodes: cluster.ports(undefined, () => undefined).nodes };
        const { drift, unknown } = await gatherDrift(inventory, ports, host);
        const command = ["quorate reconcile", ...host].join(" ");
        const advice = drift.some(({ step }) => step !== null) ? `; repair with \`${command}\`` : "";
        const lines = (paint: Paint) => [
            ...(drift.length === 0 ? [] : [driftText(drift, paint)]),
            ...unknown.map((why) => `Not compared: ${why}`),
            drift.length === 0 ? "No drift found." : `${plural(drift.length, "difference")}${advice}`,
        ];
        const data = { schemaVersion: 1, cluster: inventory.clusterName, drift, unknown };
        printResult(io, options, data, (paint) => lines(paint).join("\n"));
        if (drift.length > 0) return EXIT.drift;
        return unknown.length > 0 ? EXIT.unhealthy : EXIT.ok;
    });
}

/** Repairs the drift, and returns the exit status. @throws ConfigError, RefusedError, LockHeldError */
export function runReconcile(options: RunOptions & HostSelection, io: Io): Promise<number> {
    return withCluster(options, io, async (fullCluster) => {
        const cluster = withoutDeclared(fullCluster, options);
        const request = await resolveHosts(options, cluster);
        refuseUnknownHosts(request.host, cluster.inventory);
        if (await needsRepairWithoutApi(cluster))
            return run(reconcileWithoutApiJob(cluster, request.host), sessionOf({ ...options, probe: false }, io));
        const job = reconcileJob(fullCluster, io, request, await readDrains(fullCluster));
        return run(job, await probedSession(fullCluster, options, io));
    });
}
