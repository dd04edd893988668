import { drainJob, type HostRequest } from "../../actions/drain/drain";
import { undrainJob } from "../../actions/drain/undrain";
import type { Io } from "../../base/io";
import { run } from "../../engine/run";
import { resolveOneHost } from "../hostSelection";
import type { RunOptions } from "../options/runOptions";
import { probedSession, withCluster } from "../session";

const JOBS = { drain: drainJob, undrain: undrainJob };

/** Drains a host or returns it to service, and returns the exit status. @throws ConfigError, RefusedError, LockHeldError */
export function runDrain(
    verb: keyof typeof JOBS,
    named: string | undefined,
    options: HostRequest & RunOptions,
    io: Io,
): Promise<number> {
    return withCluster(options, io, async (cluster) => {
        const { selector } = options;
        const host = selector === undefined ? (named as string) : await resolveOneHost(named, selector, cluster);
        return run(JOBS[verb](cluster, host, options, io), await probedSession(cluster, options, io));
    });
}
