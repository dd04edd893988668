import type { Duration } from "../../model/duration";
import type { ClusterPorts, ClusterPortsOptions } from "../cluster/clusterPorts";
import { openClusterEtcd } from "../adapters/etcd/emptyCluster";
import { openDrainedServices } from "../adapters/host/drainedServices";
import { openApiCaller, openServerCaller } from "../adapters/kubernetes/apiCaller";
import { openCertificateControl } from "../adapters/host/certificateControl";
import { openEtcdControl } from "../adapters/etcd/etcdControl";
import { gateBlockers } from "../adapters/gates/gateBlockers";
import { openHostControl } from "../adapters/host/hostControl";
import { openKubeletControl } from "../adapters/host/kubeletControl";
import { openPackageControl } from "../adapters/host/packageControl";
import { openProxyControl } from "../adapters/host/proxyControl";
import { openSigner } from "../adapters/host/signer";
import { openRotationControl } from "../adapters/host/rotationControl";
import { openUpgradePorts } from "./openUpgradePorts";
import { readReadiness } from "../adapters/kubernetes/apiServer";
import { freshReads } from "../adapters/kubernetes/clusterReads";
import { openComponents } from "../adapters/kubernetes/components";
import { healthResults } from "../adapters/kubernetes/healthResults";
import { apiServers } from "../adapters/kubernetes/apiUrls";
import type { ClusterAccess } from "../adapters/kubernetes/kubeconfig";
import { openLeaders } from "../adapters/kubernetes/leaderLeases";
import { openNodeControl } from "../adapters/kubernetes/nodeControl";
import { openPodControl } from "../adapters/kubernetes/podControl";
import { openPowerControl } from "../adapters/power/powerControl";
import type { Remote } from "../adapters/ssh/remote";
import { openReplacementPods } from "../adapters/kubernetes/replacementPods";
import { openRolloutControl } from "../adapters/kubernetes/rolloutControl";
import {
    openDrainStore,
    openFaultStore,
    openPowerStore,
    openRunLease,
    openRunMirror,
} from "../adapters/kubernetes/runRecords";
import { openUnattendedStore } from "../adapters/kubernetes/unattendedStore";
import { openServiceReadings } from "../adapters/kubernetes/serviceReadings";
import { sharedReads } from "../adapters/kubernetes/sharedReads";
import { endpointPorts } from "../endpoints/endpoint";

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
        nodes: openNodeControl(api),
        pods: openPodControl(api),
        replacementPods: openReplacementPods(api),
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
            return {
                nodes: openNodeControl(api, reads),
                pods: openPodControl(api, reads),
                rollouts: openRolloutControl(api, reads),
            };
        },
    };
}
