import { drainJob, type HostRequest } from "../../actions/outOfService/drain";
import { undrainJob } from "../../actions/outOfService/undrain";
import type { Io } from "../../base/io";
import { run } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { resolveOneHost } from "../hostSelection";
import type { RunOptions } from "../options/runOptions";
import { probedSession, withCluster } from "../session";
import { withMemberRejoined } from "./rejoinMember";

/** Drains a host or returns it to service, and returns the exit status. @throws ConfigError, RefusedError, LockHeldError */
export function runDrain(
    verb: "drain" | "undrain",
    named: string | undefined,
    options: HostRequest & RunOptions,
    io: Io,
): Promise<number> {
    return withCluster(options, io, async (cluster) => {
        const { selector } = options;
        const host = selector === undefined ? (named as string) : await resolveOneHost(named, selector, cluster);
        if (verb === "undrain") return undrainHost(cluster, host, options, io);
        return run(drainJob(cluster, host, options, io), await probedSession(cluster, options, io));
    });
}

/** `quorate undrain` on a cluster that is open. */
export async function undrainHost(
    cluster: MaintenanceCluster,
    host: string,
    request: HostRequest & RunOptions,
    io: Io,
): Promise<number> {
    const job = undrainJob(cluster, host, request, io);
    const session = await probedSession(cluster, request, io);
    return withMemberRejoined(cluster, { verb: "undrain", host, request, session }, (last) => run(job, last));
}
