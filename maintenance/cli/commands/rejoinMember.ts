import type { DeadHostRequest } from "../../actions/outOfService/deadHostJob";
import { needsNewMember, powerOnJob } from "../../actions/outOfService/rejoin";
import { replaceJob } from "../../actions/etcd/members";
import { EXIT } from "../../base/exitCodes";
import { InterruptedError } from "../../base/errors";
import { run } from "../../engine/run";
import type { MaintenanceCluster, Session } from "../../engine/session";

/** A command that returns a host to service. */
interface HostReturn {
    readonly verb: "undrain" | "repair";
    readonly host: string;
    readonly request: DeadHostRequest;
    readonly session: Session;
}

/**
 * Runs a host's return to service. If etcd no longer has its member, first turns the host on and adds a new one. The
 * same command continues after an interruption. Returns the exit status.
 */
export async function withMemberRejoined(
    cluster: MaintenanceCluster,
    { verb, host, request, session }: HostReturn,
    finish: (session: Session) => Promise<number>,
): Promise<number> {
    if (!(await needsNewMember(cluster, host))) return finish(session);
    const unmeasured = { ...session, startProber: undefined };
    const started = await run(powerOnJob(cluster, verb, host, request, session.io), unmeasured);
    if (started !== EXIT.ok || session.dryRun) return started;
    const replaced = await run(replaceJob(cluster, host, { evenHealthy: false }), { ...unmeasured, yes: true });
    if (replaced !== EXIT.ok) return replaced;
    const signal = session.stop.reason;
    if (signal) throw new InterruptedError(`${signal}; ${host} stays out of service; run \`quorate undrain ${host}\``);
    return finish({ ...session, yes: true });
}
