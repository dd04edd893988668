// A cluster with Cilium in place of flannel and kube-proxy. See docs/guide/settings.md.
import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { HaCluster } from "quorate/components";

const hostKeys = new pulumi.Config().requireObject<Record<"cp1" | "cp2" | "cp3", string>>("hostKeys");
const api = { address: "192.0.2.20", port: 8443 };

const cluster = new HaCluster("prod", {
    versions: { kubernetes: "v1.36.5", etcd: "v3.6.13", containerd: "v2.3.9", runc: "v1.5.2" },
    hosts: [
        { name: "cp1", role: "control-plane", address: "192.0.2.21", hostKey: hostKeys.cp1 },
        { name: "cp2", role: "control-plane", address: "192.0.2.22", hostKey: hostKeys.cp2 },
        { name: "cp3", role: "control-plane", address: "192.0.2.23", hostKey: hostKeys.cp3 },
    ],
    schedulePodsOnControlPlanes: true,
    endpoint: { ...api, placement: "control-planes", ingress: [] },
    network: { hosts: "192.0.2.0/24", mode: "none" },
    kubeProxy: { enabled: false },
    artifacts: { source: "release" },
    // The public key from `age-keygen -o ~/snapshots.key`.
    snapshots: { recipients: [new pulumi.Config().require("snapshotRecipient")] },
});

const provider = new kubernetes.Provider("prod", {
    kubeconfig: cluster.kubeconfig,
    clusterIdentifier: cluster.clusterIdentifier,
});

new kubernetes.helm.v3.Release(
    "cilium",
    {
        name: "cilium",
        namespace: "kube-system",
        chart: "cilium",
        version: "1.20.5",
        repositoryOpts: { repo: "https://helm.cilium.io" },
        valueYamlFiles: [new pulumi.asset.FileAsset("values.yaml")],
        // Until Cilium runs, nothing implements the Service `kubernetes`.
        values: { k8sServiceHost: api.address, k8sServicePort: api.port },
    },
    { provider },
);

/** Describes the cluster; contains no secret. */
export const inventory = cluster.inventory;
/** The admin kubeconfig; a secret. */
export const kubeconfig = cluster.kubeconfig;
