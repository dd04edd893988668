import { certifiedHosts } from "../../cluster/certificates";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import { beginRun } from "../../command/beginRun";
import type { Io } from "../../base/io";
import { withCluster, type MaintenanceCluster } from "../../command/maintenanceCluster";
import { planOrRefuse } from "../../command/planOrRefuse";
import { refuseUnknownHosts } from "../../command/refuseUnknownHosts";
import { gatherTakeOutFacts, lasting, unreadyNodes } from "../../facts/takeOut/gatherTakeOutFacts";
import { readCertificates } from "../../facts/takeOut/readCertificates";
import type { RunSettings } from "../../engine/settings";
import { settleBefore } from "../../engine/settleBefore";
import { CERTS, CERTS_IN_PLACE } from "./certs";
import type { CertsOptions } from "./certsCommand";
import { onlyControlPlane, planCerts, type CertsFacts } from "./planCerts";
import { renewEnded } from "./renewEnded";

/**
 * Renews certificates host by host; returns the exit status.
 * @throws ConfigError, RefusedError, LockHeldError
 * @throws InterruptedError for a signal before anything was changed
 */
export function runCertsRenew(options: CertsOptions, io: Io): Promise<number> {
    return withCluster(options, io, (cluster) => renewCerts(cluster, options, io));
}

/** The same on a cluster that is open. */
export async function renewCerts(cluster: MaintenanceCluster, options: CertsOptions, io: Io): Promise<number> {
    refuseUnknownHosts(options, cluster);
    const revived = await renewEnded(cluster, options, io);
    if (revived !== undefined) return revived;
    const { host: hosts, within } = options;
    const action = onlyControlPlane(cluster.inventory) === undefined ? CERTS : CERTS_IN_PLACE;
    const makePlan = async (ports: ClusterPorts, runId: string) => {
        const report = (line: string) => io.stderr.write(`quorate: waiting: ${line}\n`);
        const gather = () => gatherCertsFacts(cluster, hosts, ports, report);
        const facts = await settleBefore(gather, ports, report);
        const planned = planCerts(facts, { selection: { hosts, within }, now: ports.clock.now(), runId });
        return planOrRefuse(action, planned, io);
    };
    return beginRun(cluster, { action, settings: settingsOf(options), makePlan }, options, io);
}

async function gatherCertsFacts(
    { inventory }: MaintenanceCluster,
    hosts: readonly string[],
    ports: ClusterPorts,
    report: (line: string) => void,
): Promise<CertsFacts> {
    const surveyed = { ...ports, ...ports.survey?.() };
    const names = certifiedHosts(inventory)
        .map(({ name }) => name)
        .filter((name) => hosts.length === 0 || hosts.includes(name));
    const [facts, certificates] = await Promise.all([
        gatherTakeOutFacts(inventory, surveyed, { drained: [], sentinelOf: [], underWay: [] }),
        readCertificates(names, ports),
    ]);
    // Of a node that is not ready nothing is: its certificate may be why.
    const ready = facts.nodes.filter((node) => node.ready && names.includes(node.name)).map(({ name }) => name);
    const unwell = await lasting(() => unreadyNodes(ready, surveyed), ports.clock, report);
    return { ...facts, certificates, unwell };
}

/** No pod moves, so nothing of a drain is ever waited for. */
function settingsOf({ window, hookBefore, hookAfter, readyTimeout }: CertsOptions): RunSettings {
    return {
        policy: "block",
        takeAddressBack: false,
        surge: false,
        window,
        hookBefore,
        hookAfter,
        deadlines: {
            sessions: readyTimeout,
            drain: readyTimeout,
            volumes: readyTimeout,
            boot: readyTimeout,
            ready: readyTimeout,
        },
    };
}
