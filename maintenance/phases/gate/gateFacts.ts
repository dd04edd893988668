import { coalesced } from "../../base/coalesced";
import { hostLocks, lockableHosts } from "../../cluster/recoveryPorts";
import { lockedCommand } from "../../cluster/restore";
import { askEach, gatherDisruptionFacts } from "../../facts/disruption/gatherDisruptionFacts";
import type { GateFacts } from "../../facts/disruption/disruptionFacts";
import { sharedHosts, upAtWork } from "../../facts/upAtWork";
import type { HostScope } from "../hostScope";

/** Queries the host and the cluster, without the other hosts of its batch. @throws when the API or the load balancers cannot be read */
export async function gateFacts(scope: HostScope): Promise<GateFacts> {
    const { inventory, ports, host, gates } = scope;
    gates.query ??= coalesced(() => clusterFacts(scope));
    const [{ facts, concurrent }, boot, { step }] = await Promise.all([
        gates.query(),
        askEach([host.name], (name) => ports.hosts.bootId(name)),
        upAtWork(ports.hosts, sharedHosts(inventory).includes(host.name) ? [] : [host.name]),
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

async function clusterFacts({ inventory, ports, together }: HostScope): Promise<GateFacts> {
    const [facts, { step }, [lock]] = await Promise.all([
        gatherDisruptionFacts(inventory, ports, { drained: [], sentinelOf: [], underWay: together }),
        upAtWork(ports.hosts, sharedHosts(inventory)),
        // A recovery does not wait for a Lease that it cannot read.
        hostLocks(lockableHosts(inventory), (name) => ports.hosts.hostLock(name)),
    ]);
    const locked = lock && `\`${lockedCommand(lock)}\` of ${lock.holder} holds the host lock`;
    return { facts, concurrent: locked ?? inProgress(step) };
}

function inProgress(step: string | undefined): string | undefined {
    return step && `${step} is in progress: wait until it finishes`;
}
