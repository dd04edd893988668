import { ConfigError } from "../../../model/configError";
import type { Duration } from "../../../model/duration";
import { fenceJob, type FenceRequest } from "../../actions/drain/fence";
import { returnJob } from "../../actions/drain/repair";
import { hostToRepair, REPAIR_SCHEDULE } from "../../actions/drain/hostToRepair";
import { errorLine } from "../../base/errorLine";
import { EXIT } from "../../base/exitCodes";
import { InterruptedError } from "../../base/interruptedError";
import type { Io } from "../../base/io";
import { LockHeldError } from "../../base/lockErrors";
import { printable } from "../../base/textWidth";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import { MAX_REASON } from "../../cluster/unattended";
import { run } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { resolveOneHost } from "../hostSelection";
import { REFUSES } from "../matchClusterFile";
import type { RunOptions } from "../options/runOptions";
import { sessionOf, withCluster } from "../session";

/** The options of `quorate fence` and `quorate repair`. */
export interface FenceOptions extends FenceRequest, RunOptions {
    readonly downFor: Duration;
}

/** Runs either command, and returns the exit status. @throws ConfigError, RefusedError, LockHeldError */
export function runFence(
    verb: "fence" | "repair",
    named: string | undefined,
    options: FenceOptions,
    io: Io,
): Promise<number> {
    const { selector, unattended = false } = options;
    if (unattended === (named !== undefined || selector !== undefined)) {
        const message = unattended ? "finds the host itself; name none" : "is missing; name the dead host";
        throw new ConfigError("command line", [{ path: unattended ? "--unattended" : "host", message }]);
    }
    const work = async (cluster: MaintenanceCluster): Promise<number> => {
        if (unattended) return repairUnattended(cluster, options, io);
        const host = selector === undefined ? (named as string) : await resolveOneHost(named, selector, cluster);
        return (verb === "fence" ? fenceHost : repairHost)(cluster, host, options, io);
    };
    // A fence tolerates differences from the cluster file, because the dead host may be their cause.
    return withCluster(options, io, work, verb === "fence" ? REFUSES.none : REFUSES.all);
}

/** `quorate fence` on a cluster that is open. */
export function fenceHost(cluster: MaintenanceCluster, host: string, options: FenceOptions, io: Io): Promise<number> {
    return run(fenceJob(cluster, "fence", host, options, io), sessionOf({ ...options, probe: false }, io));
}

/** `quorate repair HOST` on a cluster that is open. */
export async function repairHost(
    cluster: MaintenanceCluster,
    host: string,
    options: FenceOptions,
    io: Io,
): Promise<number> {
    const ports = cluster.ports(undefined, () => undefined);
    const session = sessionOf({ ...options, probe: false }, io);
    const isCycled = await needsPowerCycle(ports, host, options);
    if (isCycled) {
        const code = await run(fenceJob(cluster, "repair", host, options, io), session);
        if (code !== EXIT.ok || options.dryRun) return code;
        const signal = session.stop.reason;
        if (signal) throw new InterruptedError(`${signal}; ${host} stays off; run \`quorate repair ${host}\` again`);
    }
    const code = await run(returnJob(cluster, host, options, io), { ...session, yes: session.yes || isCycled });
    if (options.dryRun || code === EXIT.interrupted) return code;
    const log = await kernelLogText(ports, host);
    if (log !== undefined) announce(log, options, io);
    return code;
}

/**
 * Whether the host still has to be powered off. An interrupted repair continues where it stopped, and an unattended one
 * never powers off a host that it may already have powered on.
 */
async function needsPowerCycle(ports: ClusterPorts, host: string, { unattended }: FenceOptions): Promise<boolean> {
    const fence = (await ports.drains.read())[host]?.fence;
    if (fence === undefined) return true;
    if (fence.stage === "starting" && unattended) return false;
    if (fence.stage === "off" && fence.method === "operator") return false;
    return ports.hosts.bootId(host).then(
        async () => fence.stage === "declared" && (await ports.nodes.node(host))?.ready === false,
        () => true,
    );
}

/** The end of the previous boot's kernel log as text; undefined if the host is unreachable. */
async function kernelLogText(ports: ClusterPorts, host: string): Promise<string | undefined> {
    const lines = await ports.power.previousKernelLog(host).catch(() => undefined);
    if (lines === undefined) return undefined;
    if (lines.length === 0)
        return `${host} has no kernel log of its previous boot; to keep the next one, set Storage=persistent in its journald.conf`;
    return [`the kernel log of ${host} before the failure ends with:`, ...lines.map(printable)].join("\n  ");
}

/** One invocation of the timer, which reports its outcome to `quorate status` like every unattended run. */
export async function repairUnattended(cluster: MaintenanceCluster, options: FenceOptions, io: Io): Promise<number> {
    const log = (line: string) => void io.stderr.write(`quorate: ${line}\n`);
    const ports = cluster.ports(undefined, log);
    const report = (reason: string | undefined) => (options.dryRun ? Promise.resolve() : reportOutcome(ports, reason));
    const warn = (error: unknown) => log(`warning: the outcome was not recorded in the cluster: ${errorLine(error)}`);
    try {
        const host = await hostToRepair({ inventory: cluster.inventory, ports }, options.downFor, log);
        const code = host === undefined ? EXIT.ok : await repairHost(cluster, host, { ...options, yes: true }, io);
        if (code !== EXIT.interrupted)
            await report(code === EXIT.ok ? undefined : `the repair of ${host} did not finish`).catch(warn);
        return code;
    } catch (error) {
        // Do not record these as a failure, which would stop the next invocation from continuing the repair.
        const isTemporary = error instanceof InterruptedError || error instanceof LockHeldError;
        if (!isTemporary) await report(error instanceof Error ? error.message : String(error)).catch(warn);
        throw error;
    }
}

async function reportOutcome({ unattended, clock }: ClusterPorts, reason: string | undefined): Promise<void> {
    const seenAt = clock.now().toISOString();
    await unattended.update((state) => {
        const since = state.schedules[REPAIR_SCHEDULE]?.blocked?.since ?? seenAt;
        const blocked = reason === undefined ? undefined : { since, reason: reason.slice(0, MAX_REASON) };
        return {
            ...state,
            schedules: { ...state.schedules, [REPAIR_SCHEDULE]: { seenAt, waitingSince: {}, blocked } },
        };
    });
}

function announce(text: string, { notifier }: FenceOptions, { stderr }: Io): void {
    stderr.write(`quorate: ${text}\n`);
    notifier?.add(text);
}
