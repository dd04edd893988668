import { coalesced } from "../../base/coalesced";
import { automaticRebootWarning, uncheckedReboots } from "../../checks/automaticReboots";
import type { Finding } from "../../base/check";
import { hostLocks, lockableHosts } from "../../ports/recoveryPorts";
import { lockedCommand } from "../../ports/restore";
import { queryEach } from "../../base/queryEach";
import { gatherDisruptionFacts } from "../../checks/facts/disruption/gatherDisruptionFacts";
import type { GateFacts } from "../../ports/disruptionFacts";
import { sharedHosts, pulumiActivity } from "../../checks/facts/pulumiActivity";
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
    const [facts, { step }, [lock], shutdowns] = await Promise.all([
        gatherDisruptionFacts(inventory, ports, { drained: [], rebootRequiredOf: [], inProgress: batch }),
        pulumiActivity(ports.hosts, sharedHosts(inventory)),
        // Check the host locks too, because a recovery starts without the Lease if it cannot read it.
        hostLocks(lockableHosts(inventory), (name) => ports.hosts.hostLock(name)),
        scheduledShutdowns(scope),
    ]);
    const locked = lock && `\`${lockedCommand(lock)}\` of ${lock.holder} holds the host lock`;
    // Another check reports a host that does not respond at all.
    const reasons = shutdowns
        .filter(({ subject }) => !Object.hasOwn(facts.unreachable, subject))
        .map(({ subject, found, next }) => `${subject}: ${found}: ${next}`);
    return { facts, concurrent: locked ?? inProgress(step) ?? (reasons.join("; ") || undefined) };
}

/**
 * Reports a shutdown that is scheduled on another host, as the preflight does. It queries only hosts other than
 * workers, which are few in a cluster of any size.
 */
async function scheduledShutdowns({ inventory, ports, batch }: HostScope): Promise<Finding[]> {
    const others = sharedHosts(inventory).filter((name) => !batch.includes(name));
    const { answers, failed } = await queryEach(others, (name) => ports.hosts.automaticReboots(name));
    return others.flatMap(
        (name) =>
            answers[name]
                ?.filter(({ kind }) => kind === "scheduled")
                .map((reboot) => automaticRebootWarning(name, reboot)) ?? uncheckedReboots(name, failed[name] ?? ""),
    );
}

function inProgress(step: string | undefined): string | undefined {
    return step && `${step} is in progress: wait until it finishes`;
}
