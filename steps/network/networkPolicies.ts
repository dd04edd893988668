import { accessObjects, ADDON_LABEL, daemonSet } from "./addonObjects";

const NAME = "kube-network-policies";
const NRI_SOCKETS = "/var/run/nri";
const selector = { "k8s-app": NAME };
const metadata = { name: NAME, namespace: "kube-system", labels: { ...selector, [ADDON_LABEL]: NAME } };

/**
 * kube-network-policies on every node. It decides the first packet of each connection of a pod that a policy selects, and
 * touches no other traffic. containerd tells it a pod's address through NRI, before the pod's containers start.
 */
export function networkPolicyObjects(image: string): readonly object[] {
    const container = {
        name: NAME,
        image,
        command: ["/bin/netpol"],
        args: [
            "--hostname-override=$(NODE_NAME)",
            "--metrics-bind-address=127.0.0.1:9080",
            // Without this, every restart of the agent would drop new connections of the pods that policies select.
            "--fail-open=true",
        ],
        env: [{ name: "NODE_NAME", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } }],
        resources: { requests: { cpu: "50m", memory: "50Mi" } },
        securityContext: { readOnlyRootFilesystem: true, capabilities: { add: ["NET_ADMIN"] } },
        volumeMounts: [{ name: "nri", mountPath: NRI_SOCKETS }],
    };
    const spec = {
        hostNetwork: true,
        serviceAccountName: NAME,
        priorityClassName: "system-node-critical",
        tolerations: [{ operator: "Exists" }],
        containers: [container],
        volumes: [{ name: "nri", hostPath: { path: NRI_SOCKETS, type: "DirectoryOrCreate" } }],
    };
    return [
        ...accessObjects(metadata, NAME, [
            { apiGroups: [""], resources: ["namespaces", "pods"], verbs: ["list", "watch"] },
            { apiGroups: ["networking.k8s.io"], resources: ["networkpolicies"], verbs: ["list", "watch"] },
        ]),
        daemonSet(metadata, selector, spec),
    ];
}
