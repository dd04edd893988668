/** The versions of the lab's cluster. The Go modules pin the same. */
export const artifactVersions = {
    kubernetes: "1.36.3",
    etcd: "3.6.10",
    containerd: "2.3.4",
    cniPlugins: "1.9.1",
    coredns: "1.14.6",
    flannel: "0.28.4",
    metricsServer: "0.8.1",
    kubeNetworkPolicies: "1.1.1",
    pulumi: "3.281.0",
    pause: "3.10.2",
    agnhost: "2.62",
    skipper: "0.26.0",
} as const;

/** This machine's CPU architecture, as Go and the release files name it. */
export const architecture = process.arch === "arm64" ? "arm64" : "amd64";
