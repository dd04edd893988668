import type { ClusterInventory } from "../../model/inventory";
import type { Clock } from "../base/clock";
import type { ComponentReadings } from "./components";
import type { DrainControl } from "./drains";
import type { RunLease, RunMirror } from "./runStore";
import type { AddressControl } from "./address";
import type { BalancerControl } from "./balancers";
import type { CertificateControl } from "./certificates";
import type { EtcdControl } from "./etcd";
import type { FaultStore } from "./faultRecord";
import type { HealthReadings } from "./health";
import type { HostControl, IngressRoute } from "./hosts";
import type { KubeadmControl } from "./kubeadm";
import type { KubeletControl } from "./kubelets";
import type { KubernetesPackages } from "./kubernetesPackages";
import type { LeaderReadings } from "./leaders";
import type { NodeControl } from "./nodes";
import type { PodControl } from "./pods";
import type { ProxyControl } from "./proxies";
import type { AddonControl, PackageControl, ReleaseControl } from "./releases";
import type { ReplacementPodReadings } from "./replacementPods";
import type { RolloutControl } from "./rollouts";
import type { ServiceReadings } from "./services";
import type { UnattendedStore } from "./unattended";

/**
 * Everything of a cluster that maintenance talks to. Hosts are named as in the inventory; a node has its host's name. Readings
 * may be asked at any time and change nothing. Changes are idempotent, return when what they set was read back, and throw
 * otherwise; they are fenced by the run's lock before a phase sees them (see `run/fencedPorts.ts`).
 */
export interface ClusterPorts {
    readonly balancers: BalancerControl;
    readonly virtualAddress: AddressControl;
    readonly nodes: NodeControl;
    readonly pods: PodControl;
    readonly replacementPods: ReplacementPodReadings;
    readonly rollouts: RolloutControl;
    readonly services: ServiceReadings;
    readonly proxies: ProxyControl;
    readonly health: HealthReadings;
    readonly components: ComponentReadings;
    readonly leaders: LeaderReadings;
    readonly etcd: EtcdControl;
    readonly hosts: HostControl;
    readonly kubelets: KubeletControl;
    readonly certificates: CertificateControl;
    readonly packages: PackageControl;
    readonly releases: ReleaseControl;
    readonly addons: AddonControl;
    readonly kubeadm: KubeadmControl;
    readonly kubernetesPackages: KubernetesPackages;
    readonly lease: RunLease;
    readonly mirror: RunMirror;
    readonly drains: DrainControl;
    readonly faultRecord: FaultStore;
    readonly unattended: UnattendedStore;
    readonly clock: Clock;
    /** The same ports, with every API request sent to the server at this URL. */
    readonly at: (server: string) => ClusterPorts;
    /**
     * Nodes, pods and rollouts for questions about many hosts at once: each list is read once, and what is observed is up to 5 s old. For a plan,
     * not for a gate. Left out: only the ordinary ones.
     */
    readonly survey?: () => Pick<ClusterPorts, "nodes" | "pods" | "rollouts">;
}

/** What the real ports need beside their connections. */
export interface ClusterPortsOptions {
    readonly inventory: ClusterInventory;
    readonly route: IngressRoute | undefined;
    readonly clock: Clock;
}
