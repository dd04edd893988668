import { reconcileJob } from "../../actions/reconcile/reconcile";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import type { Tolerance } from "../../engine/outOfService";
import { run } from "../../engine/run";
import { gatherDrift } from "../../facts/gatherDrift";
import { plural } from "../../report/availability/words";
import { dataText } from "../../report/dataText";
import { driftText } from "../../report/driftText";
import { paintFor } from "../../report/paint";
import { type ClusterOptions, dataFormat } from "../options/commonOptions";
import type { RunOptions } from "../options/runOptions";
import { sessionOf, withCluster } from "../session";
import { skipOutOfService } from "../skippedWorkers";

/** Prints the drift, and returns the exit status. @throws ConfigError */
export function runDiff(options: ClusterOptions, io: Io): Promise<number> {
    return withCluster(options, io, async (cluster) => {
        const inventory = skipOutOfService(cluster.inventory, io);
        const ports = { drift: cluster.drift(), nodes: cluster.ports(undefined, () => undefined).nodes };
        const { drift, unknown } = await gatherDrift(inventory, ports);
        const format = dataFormat(options);
        const advice = drift.some(({ step }) => step !== null) ? "; repair with `quorate reconcile`" : "";
        const lines = [
            ...(drift.length === 0 ? [] : [driftText(drift, paintFor(io.stdout, io.environment))]),
            ...unknown.map((why) => `Not compared: ${why}`),
            drift.length === 0 ? "No drift found." : `${plural(drift.length, "difference")}${advice}`,
        ];
        const data = { schemaVersion: 1, cluster: inventory.clusterName, drift, unknown };
        io.stdout.write(format ? dataText(data, format) : `${lines.join("\n")}\n`);
        if (drift.length > 0) return EXIT.drift;
        return unknown.length > 0 ? EXIT.unhealthy : EXIT.ok;
    });
}

/** Repairs it, and returns the exit status. @throws ConfigError, RefusedError, LockHeldError */
export function runReconcile(options: RunOptions & Tolerance, io: Io): Promise<number> {
    return withCluster(options, io, (cluster) => run(reconcileJob(cluster, io, options), sessionOf(options, io)));
}
