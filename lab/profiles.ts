import type { ClusterConfigInput } from "../model/clusterConfig";
import { type Choice, choose, chosen } from "./choice";
import type { VariantName } from "./kubeadm/variants";
import { defaultHostNames, labHosts } from "./topology";

/** One way to lay out a cluster on the lab's hosts. */
export interface Profile {
    /** A short description, for the help. */
    readonly about: string;
    /** Names of its hosts. */
    readonly hosts: readonly string[];
    /** Changes the default profile's configuration. */
    readonly configure?: (cluster: ClusterConfigInput) => ClusterConfigInput;
    /** The `maxUnavailable` of the reference application's PDB, which limits batches; 1 by default. */
    readonly maxUnavailable?: number;
    /** Replaces the workers' defaults in `lab/hosts`. */
    readonly workerCpu?: { readonly weight: number; readonly timerSlackNs?: number };
    /** Whether it also runs the workloads of `lab/stateful`. */
    readonly stateful?: boolean;
    /** Whether its Pulumi program also installs Cilium; see `lab/cilium`. */
    readonly cilium?: boolean;
    /** Whether its hosts have IPv6 addresses too. Its variant then needs the part `dualStack`. */
    readonly dualStack?: boolean;
    /** Set if `lab/kubeadm` creates the cluster, without quorate or Pulumi. */
    readonly variant?: VariantName;
}

const EXISTING_CLUSTER_HOSTS = defaultHostNames.filter((name) => name !== "w3");

const compact = {
    about: "three control planes that also run the load balancers and all pods",
    hosts: ["cp1", "cp2", "cp3"],
    configure: ({ endpoint, ...cluster }) => ({
        ...cluster,
        schedulePodsOnControlPlanes: true,
        endpoint: {
            ...endpoint,
            placement: "control-planes",
            port: 8443,
            ingress: (endpoint.ingress ?? []).map((frontend) => ({
                ...frontend,
                targetPort: frontend.port === 80 ? 8080 : 9443,
            })),
        },
    }),
} as const satisfies Profile;

export const profiles = {
    default: { about: "two load balancers, three control planes, three workers", hosts: defaultHostNames },
    five: { about: "the same with five control planes", hosts: [...defaultHostNames, "cp4", "cp5"] },
    "local-balancer": {
        about: "the default hosts, with a node-local load balancer on every node",
        hosts: defaultHostNames,
        configure: (cluster) => ({ ...cluster, endpoint: { ...cluster.endpoint, localBalancer: true } }),
    },
    compact,
    "external-etcd": {
        about: "two load balancers, two control planes, three external etcd hosts, two workers",
        hosts: ["lb1", "lb2", "cp1", "cp2", "e1", "e2", "e3", "w1", "w2"],
        configure: (cluster) => ({ ...cluster, etcd: { ...cluster.etcd, topology: "external" } }),
    },
    pound: {
        about: "the default hosts, with Pound on the load balancers",
        hosts: defaultHostNames,
        configure: (cluster) => ({ ...cluster, endpoint: { ...cluster.endpoint, kind: "pound" } }),
    },
    large: {
        about: "the default hosts and 21 more workers, without metrics-server and NetworkPolicy",
        hosts: labHosts.filter(({ role, spare }) => role === "worker" || !spare).map(({ name }) => name),
        maxUnavailable: 3,
        workerCpu: { weight: 0.25, timerSlackNs: 40_000_000 },
        configure: (cluster) => ({ ...cluster, metricsServer: false, security: { networkPolicy: false } }),
    },
    stateful: {
        about: "the default hosts, with CloudNativePG on local volumes, MetalLB and two broken workloads",
        hosts: defaultHostNames,
        stateful: true,
    },
    cilium: {
        about: "the compact hosts, with Cilium in place of flannel and kube-proxy",
        hosts: compact.hosts,
        cilium: true,
        configure: (cluster) => ({
            ...compact.configure(cluster),
            network: { ...cluster.network, mode: "none" },
            kubeProxy: { enabled: false },
        }),
    },
    kubeadm: {
        about: "two load balancers, three control planes and two workers, set up by hand with kubeadm",
        hosts: EXISTING_CLUSTER_HOSTS,
        dualStack: true,
        variant: "kubeadm",
        // While one worker reboots, the other runs the ingress controller and every application.
        workerCpu: { weight: 3 },
    },
    "kubeadm-flags": {
        about: "the same with --etcd-prefix, and a service account issuer outside the cluster",
        hosts: EXISTING_CLUSTER_HOSTS,
        dualStack: true,
        variant: "kubeadm-flags",
    },
    kubespray: {
        about: "the same hosts with etcd as a systemd unit, and Kubespray's paths",
        hosts: EXISTING_CLUSTER_HOSTS,
        variant: "kubespray",
    },
    keepalived: {
        about: "kubeadm on three control planes that also run all pods, with keepalived alone as the endpoint",
        hosts: ["lb1", "cp1", "cp2", "cp3"],
        variant: "keepalived",
    },
    "kube-vip": {
        about: "kubeadm on three control planes that also run all pods, with a stand-in for kube-vip as the endpoint",
        hosts: ["lb1", "cp1", "cp2", "cp3"],
        variant: "kube-vip",
    },
    single: { about: "kubeadm on one control plane and one worker", hosts: ["lb1", "cp1", "w1"], variant: "single" },
    "kubespray-defaults": {
        about: "two control planes without a VIP, nginx on three workers, and etcd 3.5 with a member on a worker",
        hosts: ["lb1", "cp1", "cp2", "w1", "w2", "w3"],
        variant: "kubespray-defaults",
    },
} as const satisfies Readonly<Record<string, Profile>>;

export type ProfileName = keyof typeof profiles;

const PROFILE: Choice<ProfileName> = { kind: "profile", options: profiles, fallback: "default" };

/** The profile that the lab was created with; the default if there is no lab yet. */
export async function labProfile(): Promise<Profile> {
    return profiles[await labProfileName()];
}

/** Records which profile the lab is created with; see {@link choose}. */
export function chooseProfile(name: string | undefined): Promise<void> {
    return choose(PROFILE, name);
}

/** Name of {@link labProfile}. */
export function labProfileName(): Promise<ProfileName> {
    return chosen(PROFILE);
}
