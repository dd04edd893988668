import { resolve } from "node:path";
import { shutdownJob, type ShutdownRequest } from "../../actions/shutdown/shutdown";
import { startJob, type StartRequest, startServersJob } from "../../actions/shutdown/start";
import { readStackOutputs, type StackOutputs } from "../../adapters/pulumi/stackOutputs";
import { openShutdownStore, savedOutputs, type StackName } from "../../adapters/shutdownRecord";
import { errorLine } from "../../base/errors";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import type { WholeCluster } from "../../ports/wholeCluster";
import { stateFolder } from "../../engine/journal/runFolder";
import { run } from "../../engine/run";
import { openWholeCluster } from "../../adapters/open/openWholeCluster";
import { outputsSource } from "../clusterSource";
import { matchedRemote, REFUSES } from "../matchClusterFile";
import { openRemote } from "../openRemote";
import type { ChangeOptions, SessionOptions } from "../options/runOptions";
import { sessionOf } from "../session";
import { operatorAddress } from "../../base/operator";

/** The options of `quorate shutdown`. */
export type ShutdownOptions = ChangeOptions & Pick<ShutdownRequest, "deadline">;

/** The options of `quorate start`. */
export type StartOptions = ChangeOptions & StartRequest;

/** Runs `quorate shutdown`, and returns the exit status. */
export function shutDownCluster(
    cluster: WholeCluster,
    options: ShutdownOptions & ShutdownRequest,
    io: Io,
): Promise<number> {
    const takeOver = options.takeOver === true || options.deadline !== undefined;
    const asked = io.ask && !options.yes && !options.dryRun ? operatorAddress(io.environment) : undefined;
    return run(shutdownJob(cluster, { ...options, asked }), sessionOf({ ...options, takeOver }, io));
}

/** Runs `quorate start`, and returns the exit status. The operator confirms only the first of its two jobs. */
export async function startCluster(cluster: WholeCluster, options: StartOptions, io: Io): Promise<number> {
    const session = sessionOf(options, io);
    if (await cluster.connect()) return run(startJob(cluster, options), session);
    const isReviewed = session.dryRun || (!session.yes && io.ask !== undefined);
    const servers = startServersJob(cluster, options, isReviewed);
    const code = await run(servers, session);
    if (code !== EXIT.ok || options.dryRun) return code;
    return run(startJob(cluster, options, servers.turnedOn), { ...session, yes: true });
}

/** A cluster file that is out of date is only a warning. No command reaches a machine that is not its host. */
export async function withWholeCluster(
    options: SessionOptions,
    io: Io,
    work: (cluster: WholeCluster) => Promise<number>,
): Promise<number> {
    const state = stateFolder(io.environment);
    const { outputs, stack } = await readOutputs(options, state, io);
    const { inventory } = outputs;
    if (options.notifier) options.notifier.cluster = inventory.clusterName;
    const ssh = await openRemote(options, io, inventory);
    try {
        const remote = await matchedRemote(outputs, ssh, options, io, REFUSES.none);
        return await work(
            openWholeCluster(remote, inventory, openShutdownStore(state, inventory, stack), options.timeout),
        );
    } finally {
        ssh.close();
    }
}

/** Falls back to the inventory that a shutdown has saved, because the stack's backend may run in the cluster. */
export async function readOutputs(
    options: ChangeOptions,
    state: string,
    io: Io,
): Promise<{ outputs: StackOutputs; stack?: StackName }> {
    const source = outputsSource(options);
    if (source.kind !== "stack") return { outputs: await readStackOutputs(source) };
    const stack = { stack: source.stack, cwd: resolve(source.cwd) };
    const outputs = await readStackOutputs({ ...source, showSecrets: false }).catch((error: unknown) => {
        const path = savedOutputs(state, stack);
        if (path === undefined) throw error;
        io.stderr.write(
            `quorate: warning: using the inventory in ${path}, because the stack cannot be read: ${errorLine(error)}\n`,
        );
        return readStackOutputs({ kind: "file", path });
    });
    return { outputs, stack };
}
