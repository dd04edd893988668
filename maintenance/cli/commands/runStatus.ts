import { accessTo } from "../clusterAccess";
import { openRemote } from "../openRemote";
import { dataFormat, type ClusterOptions } from "../options/commonOptions";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { openEtcd } from "../../adapters/etcd/etcdctl";
import { ownCertificates } from "../../adapters/kubernetes/ownCertificates";
import { KUBECONFIG } from "../../cluster/certificates";
import { answered } from "../../facts/answer";
import type { ObservationPorts } from "../../facts/observationPorts";
import { gatherFacts } from "../../facts/gatherFacts";
import { openApiServers } from "../../adapters/kubernetes/apiServer";
import { openCertificates } from "../../adapters/host/certificateFiles";
import { openMemberDisks } from "../../adapters/etcd/memberDisks";
import type { ClusterAccess } from "../../adapters/kubernetes/kubeconfig";
import { openKubernetes } from "../../adapters/kubernetes/kubernetes";
import { openAllBalancers } from "../../endpoints/pound/loadBalancers";
import { openOwnBalancer } from "../../endpoints/hook/ownBalancer";
import type { Remote } from "../../adapters/ssh/remote";
import type { StackOutputs } from "../../adapters/pulumi/stackOutputs";
import { openSnapshotLooks } from "../../adapters/host/snapshotLooks";
import { openHostInspection } from "../../adapters/host/hostInspection";
import { openApiInspection } from "../../adapters/kubernetes/apiInspection";
import { openSystemd } from "../../adapters/host/systemd";
import { dataText } from "../../report/dataText";
import { paintFor } from "../../report/paint";
import { statusMetrics } from "../../report/statusMetrics";
import type { StatusReport } from "../../report/statusShape";
import type { StatusOptions } from "./statusCommand";
import { compareClusterFile } from "../matchClusterFile";
import { statusReport } from "../../report/statusReport";
import { statusTable } from "../../report/statusTable";
import type { Duration } from "../../../model/duration";
import { type ClusterInventory, inService } from "../../../model/inventory";
import { systemClock } from "../../base/clock";

/** Part of an answer's time that dialling may use up, so that a dead host is told as such and not as a late answer. */
const DIAL_SHARE = 0.7;

/** Observes the cluster, prints the report and returns the exit status. @throws ConfigError */
export function runStatus(outputs: StackOutputs, options: StatusOptions, io: Io): Promise<number> {
    return withStatus(outputs, options, io, (report) => {
        const { format, json } = options;
        if (format === "prometheus") {
            io.stdout.write(statusMetrics(report));
            // A collector must keep the metrics of an unhealthy cluster.
            return EXIT.ok;
        }
        const data = dataFormat({ ...(format && { format }), json });
        const table = () => `${statusTable(report, paintFor(io.stdout, io.environment))}\n`;
        io.stdout.write(data === undefined ? table() : dataText(report, data));
        return report.healthy ? EXIT.ok : EXIT.unhealthy;
    });
}

/** Observes the cluster, and keeps the connections open for `work`. @throws ConfigError */
export async function withStatus<T>(
    outputs: StackOutputs,
    options: Omit<ClusterOptions, "format">,
    io: Io,
    work: (report: StatusReport, remote: Remote, access: ClusterAccess) => T | Promise<T>,
): Promise<T> {
    const access = accessTo(outputs, options, io.environment);
    const dialTimeout = options.timeout.times(DIAL_SHARE);
    const remote = await openRemote({ ...options, dialTimeout }, io, outputs.inventory);
    try {
        const inventory = inService(outputs.inventory);
        const ports = openPorts(inventory, remote, access, options.timeout);
        const [gathered, { differences }] = await Promise.all([
            gatherFacts(inventory, ports, { timeout: options.timeout, clock: systemClock }),
            compareClusterFile(outputs, remote, options, io),
        ]);
        const facts = { ...gathered, fileDifferences: differences };
        const certificates = {
            ...facts.certificates,
            [KUBECONFIG]: answered(ownCertificates(access, inventory.installer)),
        };
        return await work(statusReport({ inventory, facts: { ...facts, certificates } }), remote, access);
    } finally {
        remote.close();
    }
}

function openPorts(
    inventory: ClusterInventory,
    remote: Remote,
    access: ClusterAccess,
    timeout: Duration,
): ObservationPorts {
    return {
        systemd: openSystemd(remote),
        certificates: openCertificates(remote),
        etcd: openEtcd(remote),
        memberDisks: openMemberDisks(remote),
        loadBalancers: openAllBalancers(remote),
        ownBalancer: openOwnBalancer(),
        apiServers: openApiServers(access.certificateAuthority, timeout, access),
        kubernetes: openKubernetes(access, timeout, inventory.outOfService),
        snapshots: openSnapshotLooks(remote),
        hosts: openHostInspection(remote, inventory),
        api: openApiInspection(access, timeout),
    };
}
