import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { KUBECONFIG } from "../../ports/certificates";
import { markDrained } from "../../ports/drains";
import { knownDrains } from "../../rolling/drained";
import type { ClusterOptions } from "../options/commonOptions";
import type { MaintenanceCluster } from "../../engine/session";
import { readCertificates } from "../../checks/facts/disruption/readCertificates";
import { certificateList, certificateTable } from "../../report/certificateList";
import { skipOutOfService } from "../skippedWorkers";
import { certifiedHosts } from "../../checks/facts/topology";
import { printResult } from "../printResult";

/** Prints every certificate, and returns the exit status: 4 if a host could not be queried. @throws ConfigError */
export async function listCerts(cluster: MaintenanceCluster, options: ClusterOptions, io: Io): Promise<number> {
    const ports = cluster.ports(undefined, () => undefined);
    const inventory = markDrained(cluster.inventory, await knownDrains(cluster));
    const names = certifiedHosts(skipOutOfService(inventory, io)).map(({ name }) => name);
    const found = { ...(await readCertificates(names, ports)), [KUBECONFIG]: cluster.ownCertificates() };
    const list = certificateList(cluster.inventory.clusterName, found, ports.clock.now());
    printResult(io, options, list, (paint) => certificateTable(list, paint));
    return list.unread.length === 0 ? EXIT.ok : EXIT.unhealthy;
}
