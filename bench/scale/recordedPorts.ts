import type { ClusterPorts } from "../../maintenance/ports/clusterPorts";
import { openApiCaller, type ApiCaller } from "../../maintenance/adapters/kubernetes/client/apiCaller";
import { freshReads } from "../../maintenance/adapters/kubernetes/client/freshReads";
import { readKubeconfig } from "../../maintenance/adapters/kubernetes/client/kubeconfig";
import { openNodeControl } from "../../maintenance/adapters/kubernetes/nodeControl";
import { openPodControl } from "../../maintenance/adapters/kubernetes/podControl";
import { sharedReads } from "../../maintenance/adapters/kubernetes/client/sharedReads";
import { systemClock } from "../../maintenance/base/clock";
import { Duration } from "../../model/duration";
import { parseInventory, type ClusterInventory } from "../../model/inventory";
import { sampleInventory } from "../../test/fakes/sampleCluster";
import { bootIdOf } from "./recordedNode";
import { addressOf, CONTROL_PLANES, WORKERS } from "./size";

const TIMEOUT = Duration.seconds(60);

/** The inventory of the recorded cluster: only nodes, behind an external load balancer. */
export function recordedInventory(): ClusterInventory {
    const sample = sampleInventory();
    const ssh = sample.hosts[0]?.ssh;
    const host = (role: string) => (name: string) => ({ name, address: addressOf(name), role, ssh, ingress: false });
    const members = CONTROL_PLANES.map((name) => ({
        name,
        host: name,
        clientUrl: `https://${addressOf(name)}:2379`,
        peerUrl: `https://${addressOf(name)}:2380`,
    }));
    return parseInventory({
        ...sample,
        endpoint: { ...sample.endpoint, kind: "external" },
        hosts: [...CONTROL_PLANES.map(host("control-plane")), ...WORKERS.map(host("worker"))],
        loadBalancers: [],
        etcd: { topology: "stacked", members },
    });
}

/** Requests to the recorded API, as `quorate reboot` makes them. */
export function recordedCaller(kubeconfig: string): ApiCaller {
    const access = readKubeconfig({ subject: "the recorded API", text: kubeconfig });
    return openApiCaller(access, [access.server], TIMEOUT);
}

/** The real Kubernetes ports. The ports for hosts and etcd only report health, immediately. */
export function recordedPorts(api: ApiCaller): ClusterPorts {
    const members = CONTROL_PLANES.map((host) => ({
        host,
        id: host,
        started: true,
        learner: false,
        unhealthy: undefined,
    }));
    const ports = {
        reads: freshReads(api),
        nodes: openNodeControl(api),
        pods: openPodControl(api),
        survey() {
            const reads = sharedReads(freshReads(api), systemClock);
            return { reads, nodes: openNodeControl(api, reads) };
        },
        clock: systemClock,
        health: { results: () => Promise.resolve([]) },
        balancers: { observe: () => Promise.resolve([]) },
        virtualAddress: { owners: () => Promise.resolve([]) },
        etcd: { view: () => Promise.resolve({ members, leader: CONTROL_PLANES[0], alarms: [] }) },
        hosts: {
            bootId: (name: string) => Promise.resolve(bootIdOf(name)),
            automaticReboots: () => Promise.resolve([]),
            hostLock: () => Promise.resolve(undefined),
            runningStep: () => Promise.resolve(""),
            unreadyApiServer: () => Promise.resolve(undefined),
        },
    };
    return ports as unknown as ClusterPorts;
}
