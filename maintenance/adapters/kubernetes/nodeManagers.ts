import type { V1Node } from "@kubernetes/client-node";

/** Part of the refusal for a cluster that another tool manages. */
export const NOT_KUBEADM = "quorate maintains only clusters of kubeadm and Kubespray";
const REPLACED = "such nodes may be replaced in the middle of a reboot, so maintain them with that tool";

/** Tools that own nodes, by what they leave in the kubelet's version, the OS image, labels or annotations. */
const OTHER_TOOLS: readonly (readonly [name: string, mark: RegExp, next: string])[] = [
    ["k3s", /^version .*\+k3s/m, `${NOT_KUBEADM}; use system-upgrade-controller`],
    ["RKE2", /^version .*\+rke2/m, `${NOT_KUBEADM}; use system-upgrade-controller`],
    ["k0s", /^version .*\+k0s/m, `${NOT_KUBEADM}; use k0sctl`],
    ["Talos", /^image Talos/m, `${NOT_KUBEADM}; use talosctl`],
    ["Cluster API", /^key cluster\.(x-)?k8s\.io\/machine$/m, REPLACED],
    ["OpenShift", /^key machine(configuration)?\.openshift\.io\//m, REPLACED],
    ["EKS", /^version .*-eks-|^key eks\.amazonaws\.com\//m, REPLACED],
    ["GKE", /^version .*-gke\./m, REPLACED],
    ["AKS", /^key kubernetes\.azure\.com\/cluster$/m, REPLACED],
    ["kOps", /^key kops\.k8s\.io\/instancegroup$/m, REPLACED],
    ["Karpenter", /^key karpenter\.sh\/nodepool$/m, REPLACED],
];

interface MarkedNode extends Pick<V1Node, "metadata"> {
    readonly status?: { readonly nodeInfo?: { readonly kubeletVersion: string; readonly osImage?: string } };
}

/** The tool that owns a node which quorate does not maintain, and what to use instead; undefined for other nodes. */
export function nodeManagerOf({ metadata, status }: MarkedNode): { name: string; next: string } | undefined {
    const keys = Object.keys({ ...metadata?.labels, ...metadata?.annotations }).map((key) => `key ${key}`);
    const marks = [`version ${status?.nodeInfo?.kubeletVersion}`, `image ${status?.nodeInfo?.osImage}`, ...keys];
    const tool = OTHER_TOOLS.find(([, mark]) => mark.test(marks.join("\n")));
    return tool && { name: tool[0], next: tool[2] };
}
