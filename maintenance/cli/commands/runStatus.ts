import type { ClusterInventory } from "../../../model/inventory";
import { type ClusterAccess, logIn } from "../../adapters/kubernetes/client/kubeconfig";
import { ownCertificates } from "../../adapters/kubernetes/client/ownCertificates";
import { openClusterPorts } from "../../adapters/open/openClusterPorts";
import type { StackOutputs } from "../../adapters/pulumi/stackOutputs";
import type { Remote } from "../../adapters/ssh/remote";
import { systemClock } from "../../base/clock";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { gatherFacts } from "../../checks/facts/gatherFacts";
import { gatherInService } from "../../checks/facts/gatherInService";
import { querySucceeded } from "../../checks/facts/queryResult";
import { requiredReboots } from "../../checks/facts/requiredReboots";
import { KUBECONFIG } from "../../ports/certificates";
import type { ClusterPorts } from "../../ports/clusterPorts";
import { statusMetrics } from "../../report/statusMetrics";
import { statusReport } from "../../report/statusReport";
import type { StatusReport } from "../../report/statusShape";
import { statusSummary, statusTable } from "../../report/statusTable";
import { accessTo, clusterDial } from "../clusterAccess";
import { compareClusterFile } from "../matchClusterFile";
import { openRemote } from "../openRemote";
import type { ClusterOptions } from "../options/commonOptions";
import { printResult } from "../printResult";

/** Options of `quorate status`. */
export interface StatusOptions extends Omit<ClusterOptions, "format"> {
    readonly format?: ClusterOptions["format"] | "prometheus";
    readonly verbose?: boolean;
}

/** The share of the timeout that connecting may use, so that a dead host is reported as unreachable and not as slow. */
const DIAL_SHARE = 0.7;

/** Observes the cluster, prints the report and returns the exit status. @throws ConfigError */
export function runStatus(outputs: StackOutputs, options: StatusOptions, io: Io): Promise<number> {
    return withStatus(outputs, options, io, async (report, _remote, _access, ports) => {
        const { inventory } = outputs;
        const { format, json, timeout } = options;
        if (format === "prometheus") {
            const reachedNames = new Set(report.hosts.filter((row) => row.reachable).map(({ name }) => name));
            const reachable = { ...inventory, hosts: inventory.hosts.filter(({ name }) => reachedNames.has(name)) };
            const rebootRequired = await requiredReboots(reachable, ports.hosts, timeout);
            const hasFenceAgents = inventory.hosts.some((host) => host.power);
            const powerRecord = hasFenceAgents ? await ports.power.read().catch(() => ({})) : {};
            io.stdout.write(statusMetrics({ ...report, rebootRequired, power: powerRecord }));
            // Exit with 0 even if the cluster is unhealthy, or a collector would discard the metrics.
            return EXIT.ok;
        }
        const table = options.verbose ? statusTable : statusSummary;
        printResult(io, { ...(format && { format }), json }, report, (paint) => table(report, paint));
        return report.healthy ? EXIT.ok : EXIT.unhealthy;
    });
}

/** Observes the cluster, and keeps the connections open for `work`. @throws ConfigError */
export async function withStatus<T>(
    outputs: StackOutputs,
    options: Omit<ClusterOptions, "format">,
    io: Io,
    work: (report: StatusReport, remote: Remote, access: ClusterAccess, ports: ClusterPorts) => T | Promise<T>,
): Promise<T> {
    // The kubeconfig is read first, so that a mistake in it shows before any password prompt.
    const direct = accessTo(outputs, options, io.environment);
    await logIn(() => direct);
    const dialTimeout = options.timeout.times(DIAL_SHARE);
    const remote = await openRemote({ ...options, dialTimeout }, io, outputs.inventory);
    try {
        const relays = { tunnels: remote, report: (line: string) => io.stderr.write(`quorate: ${line}\n`) };
        const access = { ...direct, dial: clusterDial(direct.dial, outputs.inventory, relays) };
        const settings = { route: undefined, timeout: options.timeout, clock: systemClock };
        const portsFor = (inventory: ClusterInventory) => openClusterPorts(remote, access, { ...settings, inventory });
        const gather = (inventory: ClusterInventory) => gatherFacts(inventory, portsFor(inventory), settings);
        const [{ inventory, facts: gathered }, { differences }] = await Promise.all([
            gatherInService(outputs.inventory, gather),
            compareClusterFile(outputs, remote, options, io),
        ]);
        const certificates = {
            ...gathered.certificates,
            [KUBECONFIG]: querySucceeded(ownCertificates(access, inventory)),
        };
        const facts = { ...gathered, fileDifferences: differences, certificates };
        return await work(statusReport({ inventory, facts }), remote, access, portsFor(inventory));
    } finally {
        remote.close();
    }
}
