import type { Duration } from "../../../model/duration";
import type { ClusterPorts, ClusterPortsOptions } from "../../ports/clusterPorts";
import { openClusterEtcd } from "../etcd/emptyCluster";
import { openDrainedServices } from "../host/drainedServices";
import { openApiCaller, openServerCaller } from "../kubernetes/client/apiCaller";
import { openCertificateControl } from "../host/certificateControl";
import { openEtcdControl } from "../etcd/etcdControl";
import { gateBlockers } from "../gates/gateBlockers";
import { openHostControl } from "../host/hostControl";
import { openKubeletControl } from "../host/kubeletControl";
import { openPackageControl } from "../host/packageControl";
import { openProxyControl } from "../host/proxyControl";
import { openSigner } from "../host/signer";
import { openRotationControl } from "../host/rotationControl";
import { openUpgradePorts } from "./openUpgradePorts";
import { readReadiness } from "../kubernetes/apiServer";
import { freshReads } from "../kubernetes/client/freshReads";
import { openComponents } from "../kubernetes/components";
import { healthResults } from "../kubernetes/healthResults";
import { apiServers } from "../kubernetes/client/apiUrls";
import type { ClusterAccess } from "../kubernetes/client/kubeconfig";
import { openLeaders } from "../kubernetes/leaderLeases";
import { openNodeControl } from "../kubernetes/nodeControl";
import { openPodControl } from "../kubernetes/podControl";
import { openPowerControl } from "../power/powerControl";
import type { Remote } from "../ssh/remote";
import { openRolloutControl } from "../kubernetes/rolloutControl";
import { openDrainStore, openFaultStore, openPowerStore, openRunLease, openRunMirror } from "../kubernetes/runRecords";
import { openUnattendedStore } from "../kubernetes/unattendedStore";
import { openServiceReadings } from "../kubernetes/serviceReadings";
import { sharedReads } from "../kubernetes/client/sharedReads";
import { endpointPorts } from "../loadBalancers/endpoint";

/** The settings of the real ports. */
export interface OpenClusterPortsOptions extends ClusterPortsOptions {
    /** The timeout of each Kubernetes API request. */
    readonly timeout: Duration;
    /** Receives conditions that are not errors, but may make requests fail. */
    readonly warn?: (line: string) => void;
}

/** Opens the real ports: SSH to the hosts, and the Kubernetes API at any server that responds. */
export function openClusterPorts(
    remote: Remote,
    access: ClusterAccess,
    options: OpenClusterPortsOptions,
    api = openApiCaller(access, apiServers(access, options.inventory), options.timeout),
): ClusterPorts {
    const { inventory, route, clock, timeout, warn = () => undefined } = options;
    const hosts = openHostControl(remote, { inventory, route, api, timeout });
    return {
        ...endpointPorts({ remote, inventory, clock, api, warn }),
        reads: freshReads(api),
        nodes: openNodeControl(api),
        pods: openPodControl(api),
        rollouts: openRolloutControl(api),
        services: openServiceReadings(api, inventory),
        proxies: openProxyControl(remote, inventory, api),
        health: {
            results: () => healthResults(api, inventory.healthChecks),
            blockers: gateBlockers(api, clock, timeout, warn),
        },
        components: {
            ...openComponents(api, inventory.outOfService),
            readiness: (path) => readReadiness(access, timeout, path),
        },
        leaders: openLeaders(api),
        etcd: openEtcdControl(openClusterEtcd(remote, inventory), inventory, clock),
        hosts,
        power: openPowerControl(remote, inventory, openPowerStore(api)),
        kubelets: openKubeletControl(remote, inventory, api),
        certificates: openCertificateControl(remote, { inventory, api, clock }),
        rotation: openRotationControl(remote, inventory, access),
        packages: openPackageControl(remote, inventory),
        ...openUpgradePorts(remote, { inventory, clock, timeout }, api),
        lease: openRunLease(api),
        mirror: { ...openRunMirror(api), sign: openSigner(remote, inventory, timeout) },
        drains: { ...openDrainStore(api), ...openDrainedServices(remote, inventory) },
        faultRecord: openFaultStore(api),
        unattended: openUnattendedStore(api),
        clock,
        at: (server) => openClusterPorts(remote, access, options, openServerCaller(access, server, timeout)),
        survey() {
            const reads = sharedReads(freshReads(api), clock);
            return { reads, nodes: openNodeControl(api, reads), rollouts: openRolloutControl(api, reads) };
        },
    };
}
