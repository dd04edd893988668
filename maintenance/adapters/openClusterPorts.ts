import type { Duration } from "../../model/duration";
import type { ClusterPorts, ClusterPortsOptions } from "../cluster/clusterPorts";
import { openEtcd } from "./etcd/etcdctl";
import { openDrainedServices } from "./host/drainedServices";
import { openApiCaller, openServerCaller } from "./kubernetes/apiCaller";
import { openCertificateControl } from "./host/certificateControl";
import { openEtcdControl } from "./etcd/etcdControl";
import { gateBlockers } from "./gates/gateBlockers";
import { openHostControl } from "./host/hostControl";
import { openKubeletControl } from "./host/kubeletControl";
import { openPackageControl } from "./host/packageControl";
import { openUpgradePorts } from "./openUpgradePorts";
import { readReadiness } from "./kubernetes/apiServer";
import { freshReads } from "./kubernetes/clusterReads";
import { openComponents } from "./kubernetes/components";
import { healthResults } from "./kubernetes/healthResults";
import { apiServers } from "./kubernetes/apiUrls";
import type { ClusterAccess } from "./kubernetes/kubeconfig";
import { openLeaders } from "./kubernetes/leaderLeases";
import { openNodeControl } from "./kubernetes/nodeControl";
import { openPodControl } from "./kubernetes/podControl";
import type { Remote } from "./ssh/remote";
import { openReplacementPods } from "./kubernetes/replacementPods";
import { openRolloutControl } from "./kubernetes/rolloutControl";
import { openDrainStore, openFaultStore, openRunLease, openRunMirror } from "./kubernetes/runRecords";
import { openUnattendedStore } from "./kubernetes/unattendedStore";
import { openServiceReadings } from "./kubernetes/serviceReadings";
import { sharedReads } from "./kubernetes/sharedReads";
import { endpointPorts } from "../endpoints/endpoint";

/** What the real ports need beside their connections. */
export interface OpenClusterPortsOptions extends ClusterPortsOptions {
    /** Bound of each request to the Kubernetes API. */
    readonly timeout: Duration;
    /** Told what makes a step less than seamless without being an error. */
    readonly warn?: (line: string) => void;
}

/** The real thing: SSH to the hosts, and the Kubernetes API at whichever server answers. */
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
        health: {
            results: () => healthResults(api, inventory.healthChecks),
            blockers: gateBlockers(api, clock, timeout),
        },
        components: {
            ...openComponents(api, inventory.outOfService),
            readiness: (path) => readReadiness(access, timeout, path),
        },
        leaders: openLeaders(api),
        etcd: openEtcdControl(openEtcd(remote), inventory, clock),
        hosts,
        kubelets: openKubeletControl(remote, inventory, api),
        certificates: openCertificateControl(remote, { inventory, api, clock }),
        packages: openPackageControl(remote, inventory),
        ...openUpgradePorts(remote, { inventory, clock, timeout }, api),
        lease: openRunLease(api),
        mirror: openRunMirror(api),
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
