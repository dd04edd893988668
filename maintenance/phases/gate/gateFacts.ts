import { coalesced } from "../../base/coalesced";
import { automaticRebootWarning } from "../../checks/automaticReboots";
import { hostLocks, lockableHosts } from "../../cluster/recoveryPorts";
import { lockedCommand } from "../../cluster/restore";
import { distributionOf } from "../../distributions/distribution";
import { queryEach, gatherDisruptionFacts } from "../../facts/disruption/gatherDisruptionFacts";
import type { GateFacts } from "../../facts/disruption/disruptionFacts";
import { sharedHosts, pulumiActivity } from "../../facts/pulumiActivity";
import type { HostScope } from "../hostScope";

/** Queries the host and the cluster, without the other hosts of its batch. @throws when the API or the load balancers cannot be read */
export async function gateFacts(scope: HostScope): Promise<GateFacts> {
    const { inventory, ports, host, gates } = scope;
    gates.query ??= coalesced(() => clusterFacts(scope));
    const [{ facts, concurrent }, boot, { step }] = await Promise.all([
        gates.query(),
        queryEach([host.name], (name) => ports.hosts.bootId(name)),
        pulumiActivity(ports.hosts, sharedHosts(inventory).includes(host.name) ? [] : [host.name]),
    ]);
    return {
        facts: {
            ...facts,
            bootIds: { ...facts.bootIds, ...boot.answers },
            unreachable: { ...facts.unreachable, ...boot.failed },
        },
        concurrent: concurrent ?? inProgress(step),
    };
}

async function clusterFacts(scope: HostScope): Promise<GateFacts> {
    const { inventory, ports, batch } = scope;
    const [facts, { step }, [lock], shutdown] = await Promise.all([
        gatherDisruptionFacts(inventory, ports, { drained: [], rebootRequiredOf: [], inProgress: batch }),
        pulumiActivity(ports.hosts, sharedHosts(inventory)),
        // Check the host locks too, because a recovery starts without the Lease if it cannot read it.
        hostLocks(lockableHosts(inventory), (name) => ports.hosts.hostLock(name)),
        scheduledShutdown(scope),
    ]);
    const locked = lock && `\`${lockedCommand(lock)}\` of ${lock.holder} holds the host lock`;
    return { facts, concurrent: locked ?? inProgress(step) ?? shutdown };
}

/**
 * Reports a shutdown that is scheduled on another host, as the preflight does. It queries only hosts other than
 * workers, which are few in a cluster of any size. Other checks report a host that does not respond.
 */
async function scheduledShutdown({ inventory, ports, batch }: HostScope): Promise<string | undefined> {
    if (distributionOf(inventory).toleratesRebooters) return undefined;
    const others = sharedHosts(inventory).filter((name) => !batch.includes(name));
    const { answers } = await queryEach(others, (name) => ports.hosts.automaticReboots(name));
    const reasons = others.flatMap((name) =>
        (answers[name] ?? [])
            .filter(({ kind }) => kind === "scheduled")
            .map((reboot) => automaticRebootWarning(name, reboot))
            .map(({ found, next }) => `${name}: ${found}: ${next}`),
    );
    return reasons.length === 0 ? undefined : reasons.join("; ");
}

function inProgress(step: string | undefined): string | undefined {
    return step && `${step} is in progress: wait until it finishes`;
}
