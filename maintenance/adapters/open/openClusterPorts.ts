import type { Duration } from "../../../model/duration";
import { orUndefined } from "../../ports/apiErrors";
import type { ClusterPorts, ClusterPortsOptions } from "../../ports/clusterPorts";
import { distributionOf } from "../../ports/distributions/distribution";
import { openClusterEtcd } from "../etcd/emptyCluster";
import { openEtcdControl } from "../etcd/etcdControl";
import { gateBlockers } from "../gates/gateBlockers";
import { openCertificateControl } from "../host/certificateControl";
import { openDrainedServices } from "../host/drainedServices";
import { openHostControl } from "../host/hostControl";
import { openKubeletControl } from "../host/kubeletControl";
import { openKubernetesPackages } from "../host/kubernetesPackages";
import { openKeyDependents } from "../host/keyDependents";
import { openPackageControl } from "../host/packageControl";
import { openProxyControl } from "../host/proxyControl";
import { openAddonControl, openReleaseControl } from "../host/releaseControl";
import { openRotationControl } from "../host/rotationControl";
import { openSigner } from "../host/signer";
import type { SnapshotCallerOptions } from "../host/snapshotCaller";
import type { ReadObject } from "../kubeadm/clusterObjects";
import { openKubeadmControl } from "../kubeadm/kubeadmControl";
import { kubeadmAddons, kubeadmReleases } from "../kubeadm/kubeadmReleases";
import { readReadiness } from "../kubernetes/apiServer";
import { type ApiCaller, openApiCaller, openServerCaller } from "../kubernetes/client/apiCaller";
import { readJson } from "../kubernetes/client/apiRequests";
import { freshReads } from "../kubernetes/client/freshReads";
import { apiServers, type ClusterAccess } from "../kubernetes/client/kubeconfig";
import { sharedReads } from "../kubernetes/client/sharedReads";
import { openComponents, openLeaders } from "../kubernetes/components";
import { healthResults } from "../kubernetes/healthResults";
import { loadBalancedServices } from "../kubernetes/loadBalancedServices";
import { movableIngress } from "../kubernetes/movableIngress";
import { openNodeControl } from "../kubernetes/nodeControl";
import { openPodControl } from "../kubernetes/podControl";
import {
    openDrainStore,
    openFaultStore,
    openPowerStore,
    openRunLease,
    openRunMirror,
    openUnattendedStore,
} from "../kubernetes/runRecords";
import { endpointPorts } from "../loadBalancers/endpoint";
import { openPowerControl } from "../power/powerControl";
import type { Remote } from "../ssh/remote";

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
        services: {
            movableIngress: () => movableIngress(api, inventory),
            loadBalanced: () => loadBalancedServices(api),
        },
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
        rotation: { ...openRotationControl(remote, inventory, access), ...openKeyDependents(remote, inventory, api) },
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
            return { reads, nodes: openNodeControl(api, reads) };
        },
    };
}

/** The ports that change a cluster's version: to the release that its stack declares, or else to one from packages. */
function openUpgradePorts(
    remote: Remote,
    context: SnapshotCallerOptions,
    api: ApiCaller,
): Pick<ClusterPorts, "releases" | "addons" | "kubeadm" | "kubernetesPackages"> {
    const { inventory } = context;
    const read: ReadObject = (path) => orUndefined(readJson(api, path));
    const access = { remote, inventory, read, packages: openKubernetesPackages(remote, inventory) };
    const [releases, addons] = [openReleaseControl(remote, context, api), openAddonControl(remote, inventory)];
    return {
        kubeadm: openKubeadmControl(remote, inventory, read),
        kubernetesPackages: access.packages,
        ...(distributionOf(inventory).declaresVersions
            ? { releases, addons }
            : { releases: kubeadmReleases(releases, access), addons: kubeadmAddons(addons, access) }),
    };
}
