import { errorLine } from "../../base/errors";
import { shortList } from "../../base/shortList";
import { isHealthyVoter } from "../../ports/etcd";
import { queryEach } from "../../base/concurrently";
import { type DrillContext, hostsOf } from "./plan";
import type { Trial } from "./verdict";

/** Outlasts an etcd election. */
const INTERVAL_MILLISECONDS = 10_000;

/**
 * Returns a function to poll while a fault is held. It checks the hosts without a fault whenever a check is due, and
 * throws if two checks in a row find a failure.
 */
export function watchOtherHosts(trial: Trial, cluster: DrillContext): () => Promise<void> {
    const { clock } = cluster.ports;
    let checkedAt = -Infinity;
    let hasFailed = false;
    return async () => {
        if (clock.monotonic() - checkedAt < INTERVAL_MILLISECONDS) return;
        const found = (await Promise.all([unreachableHosts(trial, cluster), failedMembers(trial, cluster)])).flat();
        if (hasFailed && found.length > 0)
            throw new Error(`stopped waiting for an alert, because of a second failure: ${found.join("; ")}`);
        [checkedAt, hasFailed] = [clock.monotonic(), found.length > 0];
    };
}

async function unreachableHosts({ faults }: Trial, { inventory, ports }: DrillContext): Promise<string[]> {
    const others = inventory.hosts.map(({ name }) => name).filter((name) => !hostsOf(faults).includes(name));
    const { failed } = await queryEach(others, (name) => ports.hosts.bootId(name));
    const names = others.filter((name) => name in failed);
    return names.length === 0 ? [] : [`${shortList(names)} ${names.length === 1 ? "is" : "are"} unreachable`];
}

async function failedMembers({ scenario, faults }: Trial, { ports }: DrillContext): Promise<string[]> {
    if (scenario.losesQuorum) return [];
    try {
        return (await ports.etcd.view()).members
            .filter((member) => !isHealthyVoter(member) && !hostsOf(faults).includes(member.host))
            .map(({ host, id }) => `the etcd member of ${host || id} is unhealthy`);
    } catch (error) {
        return [`etcd could not be queried (${errorLine(error)})`];
    }
}
