import { openRecoveryPorts } from "../../../maintenance/adapters/open/openRecoveryPorts";
import type { Remote } from "../../../maintenance/adapters/ssh/remote";
import type { Io } from "../../../maintenance/base/io";
import type { Phase } from "../../../maintenance/base/phase";
import { StopRequest } from "../../../maintenance/base/stopRequest";
import type { RestoreChanges } from "../../../maintenance/ports/restore";
import { type Job, run } from "../../../maintenance/engine/run";
import type { Session, SshCluster } from "../../../maintenance/engine/session";
import type { Context } from "../../../maintenance/phases/hostScope";
import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { fakeIo } from "../../fakes/fakeIo";

/**
 * A cluster of test hosts behind the real adapters. They have no API server, certificates or load balancers.
 * @param servers stops and starts members in place of the hosts' kubelets
 */
export function sshCluster(
    remote: Remote,
    inventory: ClusterInventory,
    servers: Partial<RestoreChanges> = {},
): SshCluster {
    const connect = () => Promise.reject(new Error("no API server"));
    const ssh = {
        connect,
        exec: (...args: Parameters<Remote["exec"]>) => remote.exec(...args),
        close: () => undefined,
    };
    const ports = openRecoveryPorts(ssh, inventory, Duration.seconds(60));
    const recovery = {
        ...ports,
        restore: { ...ports.restore, ...servers },
        certificates: { ...ports.certificates, onHost: () => Promise.resolve([]) },
        balancers: {
            ...ports.balancers,
            observe: () => Promise.resolve([]),
            setApi: () => Promise.resolve(),
            endApiConnections: () => Promise.resolve(0),
        },
        lease: () => Promise.resolve(undefined),
    };
    return { inventory, recovery };
}

/** Runs a job on the engine, without a directory for its log. Returns its exit status and what it printed. */
export async function runJob(job: Job<Context>, session: Partial<Session> = {}, change: Partial<Io> = {}) {
    const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: "/dev/null" }, ...change });
    return { code: await run(job, { io, stop: new StopRequest(), yes: true, ...session }), ...printed() };
}

/** Runs phases one at a time, outside the engine. */
export async function runPhases(
    phases: readonly Phase<never>[],
    { inventory, recovery }: SshCluster,
    settings: object,
    how: "run" | "undo" = "run",
) {
    const progress = { report: () => undefined, warn: () => undefined };
    for (const phase of phases) await phase[how]?.({ inventory, ports: recovery, settings, progress } as never);
}
