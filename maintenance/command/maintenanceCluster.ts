import { Duration } from "../../model/duration";
import type { ClusterInventory } from "../../model/inventory";
import type { ClusterPorts } from "../cluster/clusterPorts";
import type { IngressRoute } from "../cluster/hosts";
import type { LaneSources } from "../cluster/laneSources";
import { openLaneSources } from "../adapters/openLaneSources";
import { openClusterPorts } from "../adapters/openClusterPorts";
import { openSsh } from "../adapters/ssh/ssh";
import { readStackOutputs } from "../adapters/pulumi/stackOutputs";
import type { CertificateFacts } from "../cluster/certificates";
import { systemClock } from "../base/clock";
import { accessTo } from "./clusterAccess";
import { outputsSource, sshIdentity } from "./clusterSource";
import type { ClusterOptions } from "./commonOptions";
import type { Io } from "../base/io";
import { ownCertificates } from "../adapters/kubernetes/ownCertificates";

/** How long a host may take to answer a dial: one that boots is dialled again and again. */
const DIAL_TIMEOUT = Duration.seconds(5);

/** A cluster that can be maintained, with open connections. */
export interface MaintenanceCluster {
    readonly inventory: ClusterInventory;
    /** Not fenced. @param warn told what makes a step less than seamless */
    ports(route: IngressRoute | undefined, warn: (line: string) => void): ClusterPorts;
    /** What is looked at while a run goes on. */
    laneSources(): LaneSources;
    /** Of the kubeconfig that is used. */
    ownCertificates(): readonly CertificateFacts[];
    close(): void;
}

/** Works on the cluster that the options name, and closes its connections after that. @throws ConfigError */
export async function withCluster<T>(
    options: ClusterOptions,
    io: Io,
    work: (cluster: MaintenanceCluster) => Promise<T>,
): Promise<T> {
    const cluster = await open(options, io);
    try {
        return await work(cluster);
    } finally {
        cluster.close();
    }
}

async function open(options: ClusterOptions, io: Io): Promise<MaintenanceCluster> {
    const outputs = await readStackOutputs(outputsSource(options));
    const { inventory } = outputs;
    const access = accessTo(outputs, options, io.environment);
    const remote = openSsh({
        identity: sshIdentity(options, io.environment),
        proxy: inventory.proxy,
        dialTimeout: DIAL_TIMEOUT,
    });
    return {
        inventory,
        ports: (route, warn) =>
            openClusterPorts(remote, access, { inventory, route, clock: systemClock, timeout: options.timeout, warn }),
        laneSources: () => openLaneSources(remote, access, inventory, options.timeout),
        ownCertificates: () => ownCertificates(access),
        close: () => remote.close(),
    };
}
