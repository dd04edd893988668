import { sampleInventory } from "../../../fakes/sampleCluster";

const NOW = Date.parse("2026-11-21T12:00:00Z");
export const READY = [{ type: "Ready", status: "True" }];
export const probes = { log: async () => ["the last line"], refuses: async () => false };

export function pod(namespace, name, labels, status = {}, metadata = {}) {
    return {
        metadata: { namespace, name, uid: name, labels, ...metadata },
        spec: { nodeName: "w1", containers: [{ name: "app", ports: [{ name: "http", containerPort: 80 }] }] },
        status: { phase: "Running", conditions: READY, ...status },
    };
}

export const service = (namespace, name, selector, targetPort = "http") => ({
    metadata: { namespace, name },
    spec: { selector, ports: [{ port: 80, targetPort }] },
});

/** A healthy cluster; `lines` are added to w1's state. */
export function cluster({ lines = {}, pods = [], services = [], events = [], offset = 0 } = {}) {
    const inventory = sampleInventory();
    const state = (name) => ({
        lines: { cni: ["10-flannel.conflist"], unit: ["kubelet active"], ...(name === "w1" && lines) },
        clock: { offset: name === "w1" ? offset : 0, error: 0.1 },
    });
    return {
        ...{ inventory, now: NOW, apiError: "", events, workloads: [], networkPolicies: [] },
        hosts: Object.fromEntries(inventory.hosts.map(({ name }) => [name, state(name)])),
        nodes: [{ metadata: { name: "w1" }, status: { conditions: READY } }],
        pods: [pod("kube-system", "coredns", { dns: "yes" }), ...pods],
        services: [service("kube-system", "kube-dns", { dns: "yes" }), ...services],
    };
}

export const crashedPod = (terminated, name = "web-0", metadata = {}) => {
    const containerStatuses = [{ name: "app", ready: false, restartCount: 3, lastState: { terminated } }];
    return pod("shop", name, {}, { containerStatuses }, metadata);
};
