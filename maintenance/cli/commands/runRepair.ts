import type { Duration } from "../../../model/duration";
import type { DeadHostRequest } from "../../actions/outOfService/deadHostJob";
import { fenceJob, sameCommand } from "../../actions/outOfService/fence";
import { needsFence, returnJob } from "../../actions/outOfService/repair";
import { rebootHungJob, sshReboot } from "../../actions/outOfService/rebootHung";
import { afterFailure, hostToRepair, REPAIR_SCHEDULE } from "../../actions/outOfService/hostToRepair";
import { errorLine, InterruptedError, LockHeldError } from "../../base/errors";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { redactLines } from "../../base/redact";
import { printable } from "../../base/printable";
import type { ClusterPorts } from "../../ports/clusterPorts";
import { type FailedRepair, MAX_REASON } from "../../ports/unattended";
import { HostRunFailed } from "../../engine/hostRun";
import { run } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { resolveOneHost } from "../hostSelection";
import { REFUSES } from "../matchClusterFile";
import type { RunOptions } from "../options/runOptions";
import { sessionOf, withCluster } from "../session";
import { usageError } from "../usageError";
import { withMemberRejoined } from "./rejoinMember";

/** The options of `quorate fence` and `quorate repair`. */
export interface FenceOptions extends DeadHostRequest, RunOptions {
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
        throw usageError(unattended ? "--unattended" : "host", message);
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
    const overSsh = await sshReboot(cluster, ports, host, options);
    const isCycled = overSsh === undefined ? await needsFence(ports, host, options) : overSsh === "due";
    if (isCycled) {
        const code = await (overSsh
            ? run(rebootHungJob(cluster, host, options, io), session)
            : run(fenceJob(cluster, "repair", host, options, io), session));
        if (code !== EXIT.ok || options.dryRun) return code;
        const signal = session.stop.reason;
        if (signal)
            throw new InterruptedError(
                `${signal}; ${host} stays ${overSsh ? "out of service" : "off"}; run \`${sameCommand("repair", host, options)}\` again`,
            );
    }
    const code = await withMemberRejoined(
        cluster,
        { verb: "repair", host, request: options, session: { ...session, yes: session.yes || isCycled } },
        (last) => run(returnJob(cluster, host, options, io), last),
    );
    if (options.dryRun || code === EXIT.interrupted) return code;
    const log = await kernelLogText(ports, host);
    if (log !== undefined) announce(log, options, io);
    return code;
}

/** The end of the previous boot's kernel log as text; undefined if the host is unreachable. */
async function kernelLogText(ports: ClusterPorts, host: string): Promise<string | undefined> {
    const lines = await ports.power.previousKernelLog(host).then(redactLines, () => undefined);
    if (lines === undefined) return undefined;
    if (lines.length === 0)
        return `${host} has no kernel log of its previous boot; to keep the next one, set Storage=persistent in its journald.conf`;
    return [`the kernel log of ${host} before the failure ends with:`, ...lines.map(printable)].join("\n  ");
}

/** One invocation of the timer, which reports its outcome to `quorate status` like every unattended run. */
export async function repairUnattended(cluster: MaintenanceCluster, options: FenceOptions, io: Io): Promise<number> {
    const log = (line: string) => void io.stderr.write(`quorate: ${line}\n`);
    const ports = cluster.ports(undefined, log);
    const report = async (reason?: string, failedHost?: string) => {
        if (options.dryRun) return;
        await reportOutcome(
            ports,
            reason,
            failedHost === undefined ? undefined : await afterFailure(ports, failedHost),
        );
    };
    const warn = (error: unknown) => log(`warning: the outcome was not recorded in the cluster: ${errorLine(error)}`);
    try {
        const host = await hostToRepair({ inventory: cluster.inventory, ports }, options.downFor, log);
        const code = host === undefined ? EXIT.ok : await repairHost(cluster, host, { ...options, yes: true }, io);
        if (code === EXIT.ok) await report().catch(warn);
        else if (code !== EXIT.interrupted) await report(`the repair of ${host} did not finish`, host).catch(warn);
        return code;
    } catch (error) {
        const isTemporary = error instanceof InterruptedError || error instanceof LockHeldError;
        const failedHost = error instanceof HostRunFailed ? error.host : undefined;
        if (!isTemporary) await report(error instanceof Error ? error.message : String(error), failedHost).catch(warn);
        throw error;
    }
}

/** Only a run that has failed uses up an attempt: an error or a refusal before the run keeps the count. */
async function reportOutcome(
    { unattended, clock }: ClusterPorts,
    reason?: string,
    failed?: FailedRepair,
): Promise<void> {
    const seenAt = clock.now().toISOString();
    await unattended.update((state) => {
        const before = state.schedules[REPAIR_SCHEDULE]?.blocked;
        const [since, failedRepair] = [before?.since ?? seenAt, failed ?? before?.failedRepair];
        const blocked = reason === undefined ? undefined : { since, reason: reason.slice(0, MAX_REASON), failedRepair };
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
