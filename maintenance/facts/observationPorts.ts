import type { Etcd } from "../adapters/etcd/etcdctl";
import type { ApiServers } from "../adapters/kubernetes/apiServer";
import type { Certificates } from "../adapters/host/certificateFiles";
import type { MemberDisks } from "../adapters/etcd/memberDisks";
import type { Kubernetes } from "../adapters/kubernetes/kubernetes";
import type { LoadBalancers } from "../endpoints/haproxy/loadBalancer";
import type { OwnBalancer } from "../endpoints/hook/ownBalancer";
import type { SnapshotLooks } from "../adapters/host/snapshotLooks";
import type { HostInspection } from "../adapters/host/hostInspection";
import type { ApiInspection } from "../adapters/kubernetes/apiInspection";
import type { Systemd } from "../adapters/host/systemd";

/** Everything a cluster is observed through. */
export interface ObservationPorts {
    readonly systemd: Systemd;
    readonly certificates: Certificates;
    readonly etcd: Etcd;
    readonly memberDisks: MemberDisks;
    readonly apiServers: ApiServers;
    readonly loadBalancers: LoadBalancers;
    readonly ownBalancer: OwnBalancer;
    readonly kubernetes: Kubernetes;
    readonly snapshots: SnapshotLooks;
    readonly hosts: HostInspection;
    readonly api: ApiInspection;
}
