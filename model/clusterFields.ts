import { z } from "zod";
import { artifactsSchema, versionsSchema } from "./cluster/programs";
import {
    apiServerSchema,
    controllerManagerSchema,
    etcdSchema,
    kubeletSchema,
    schedulerSchema,
} from "./cluster/controlPlane";
import { containerdSchema } from "./cluster/containerd";
import { dnsSchema } from "./cluster/dns";
import { endpointSchema } from "./cluster/endpoint";
import { failureDetectionSchema, leaderElectionSchema } from "./cluster/failureDetection";
import { DISPOSABLE_DESCRIPTION, disposableEntry } from "./disposable";
import { healthChecksSchema } from "./cluster/healthChecks";
import { hostSchema, sshSchema } from "./cluster/hosts";
import { kubeProxySchema } from "./cluster/kubeProxy";
import { networkSchema, proxySchema } from "./cluster/network";
import { nodeSettingsSchema } from "./cluster/nodeSettings";
import { powerSchema } from "./cluster/power";
import { registriesSchema } from "./cluster/registries";
import { securitySchema } from "./cluster/security";
import { snapshotsSchema } from "./cluster/snapshots";
import { nameSchema } from "./fields";
import { poolSchema } from "./pool";

/** The keys of `quorate:cluster`, without the rules between them. */
export const clusterFields = z.strictObject({
    name: nameSchema.meta({
        description:
            "Name of the cluster. Like all names in this file: lowercase letters, digits and `-`, at most 63 " +
            "characters.",
        later: "refused",
    }),
    versions: versionsSchema.meta({
        description:
            "If `artifacts.source` is `release` or `mirror`, a version that is not in quorate's catalogue needs " +
            "`artifacts.checksums` and `artifacts.digests`.",
    }),
    hosts: z
        .array(hostSchema)
        .min(1, { error: "no hosts; list at least three control planes" })
        .meta({ description: "The list of hosts.", later: "yes" }),
    pools: z.array(poolSchema).default([]).meta({
        description:
            "Worker pools and their settings. Workers without a pool belong to `default`, which need not be listed.",
        later: "yes",
    }),
    controlPlanes: nodeSettingsSchema.optional().meta({
        description: "Packages, kernel settings and kubelet flags of every control plane.",
        later: "yes",
    }),
    ssh: sshSchema.prefault({}).meta({ description: "SSH access to the hosts." }),
    endpoint: endpointSchema.meta({
        description: "The address that clients connect to, and the load balancers that forward their connections.",
    }),
    network: networkSchema.meta({ description: "Networks in CIDR notation. They must not overlap." }),
    kubeProxy: kubeProxySchema
        .optional()
        .meta({ description: "kube-proxy on every node, in nftables mode.", later: "yes" }),
    dns: dnsSchema.optional().meta({ description: "CoreDNS, the cluster DNS.", later: "yes" }),
    artifacts: artifactsSchema.meta({ description: "Source of binaries and images." }),
    registries: registriesSchema.optional().meta({
        description: "Mirrors, CAs and credentials of image registries, for containerd on every node.",
        later: "yes",
    }),
    proxy: proxySchema.prefault({}).meta({
        description:
            "HTTP proxy for artifacts, packages and images, and for the control plane's requests to external " +
            "services (identity providers, webhooks). A change restarts the API servers one at a time, and " +
            "restarts containerd; containers keep running. Proxy variables in the hosts' own environment are " +
            "ignored.",
    }),
    etcd: etcdSchema.prefault({}).meta({ description: "etcd, which stores the cluster's state." }),
    snapshots: snapshotsSchema.prefault({}).meta({
        description: "Encrypted etcd snapshots, including the keys that a restore needs.",
    }),
    apiServer: apiServerSchema.prefault({}).meta({ description: "kube-apiserver on every control plane." }),
    controllerManager: controllerManagerSchema
        .optional()
        .meta({ description: "kube-controller-manager on every control plane.", later: "yes" }),
    scheduler: schedulerSchema.optional().meta({ description: "kube-scheduler on every control plane.", later: "yes" }),
    kubelet: kubeletSchema.prefault({}).meta({ description: "kubelet on every node." }),
    containerd: containerdSchema.optional().meta({
        description: "containerd on every node. A change restarts it on one node at a time; containers keep running.",
        later: "yes",
    }),
    security: securitySchema
        .optional()
        .meta({ description: "Hardening, on by default for a new cluster.", later: "yes" }),
    metricsServer: z
        .boolean()
        .optional()
        .meta({
            description:
                "Runs metrics-server, for `kubectl top` and autoscaling; `true` also turns on " +
                "`security.verifyKubelets`. On by default with the `hardened` preset, unless `network.mode` is `none`.",
            later: "yes",
        }),
    failureDetection: failureDetectionSchema.prefault({}).meta({
        description:
            "How quickly unreachable nodes and leaders are considered failed. Without this section, the " +
            "Kubernetes defaults apply.",
    }),
    leaderElection: leaderElectionSchema
        .prefault({})
        .meta({ description: "Leader election of kube-scheduler and kube-controller-manager." }),
    healthChecks: healthChecksSchema.optional().meta({
        description:
            "Conditions on objects, alerts or pods that must hold before a node is drained. Checks for Rook-Ceph, " +
            "Longhorn and CloudNativePG are built in, and apply if their CRD exists.",
        later: "yes",
    }),
    disposable: z.array(disposableEntry).optional().meta({ description: DISPOSABLE_DESCRIPTION, later: "yes" }),
    power: powerSchema.optional().meta({
        description: "The fence agent of the hosts that have `hosts[].power`.",
        later: "yes",
    }),
    protect: z.boolean().default(true).meta({
        description: "Deletion protection: `pulumi destroy` refuses until you set this to `false` and run `pulumi up`.",
        later: "yes",
    }),
    acceptDowntime: z.boolean().optional().meta({
        description:
            "Accepts for every run the downtime that this cluster has no spare host to avoid, as with one control plane.",
        later: "yes",
    }),
    allowDrills: z.boolean().optional().meta({
        description: "Lets `quorate drill` inject faults into this cluster's hosts. Off by default.",
        later: "yes",
    }),
    /** Off by default, so that a mass eviction from the workers cannot overload the control planes (TRAPS 24). */
    schedulePodsOnControlPlanes: z.boolean().default(false).meta({
        description: "Lets ordinary pods run on control planes.",
        later: "yes",
    }),
});

/** A cluster's validated configuration, with every default filled in. */
export type ClusterConfig = z.output<typeof clusterFields>;
/** The configuration before defaults, as it is written in `Pulumi.<stack>.yaml` under `quorate:cluster`. */
export type ClusterConfigInput = z.input<typeof clusterFields>;
export type HostConfig = ClusterConfig["hosts"][number];
export type Role = HostConfig["role"];
export type HealthCheck = ClusterConfig["endpoint"]["apiCheck"];
export type Ingress = ClusterConfig["endpoint"]["ingress"][number];
