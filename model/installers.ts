import type { ClusterInventory } from "./inventory";

/** A tool other than quorate that has created a cluster. */
export type Installer = NonNullable<ClusterInventory["installer"]>;

/** Something that quorate leaves to another installer. */
interface Limit {
    /** The commands, without the leading `quorate`. */
    readonly commands: readonly string[];
    readonly reason: string;
    /** What to do instead. */
    readonly instead: string | Readonly<Record<Installer, string>>;
}

/** The commands that repair etcd's members. They work with a cluster file that lacks `id`, or whose hosts have changed. */
export const MEMBER_COMMANDS: readonly string[] = [
    "etcd members",
    "etcd promote",
    "etcd remove",
    "etcd replace",
    "recover",
];

/** The commands that work on another installer's cluster. Every other one is refused, including any that is added later. */
export const SUPPORTED_COMMANDS: readonly string[] = [
    ...[
        "status",
        "doctor",
        "drill",
        "probe",
        "reboot",
        "drain",
        "undrain",
        "fence",
        "repair",
        "shutdown",
        "start",
        "upgrade --packages",
        "resume",
        "abort",
        "unlock",
        "pause",
        "unpause",
        "notify",
    ],
    ...["certs list", "certs renew", "rotate", "export", "import", "restore", ...MEMBER_COMMANDS],
    ...["etcd check", "etcd compact", "etcd defrag", "etcd move-leader", "etcd repair"],
    ...["snapshot create", "snapshot list", "snapshot verify", "snapshot pull", "snapshot prune"],
    ...["users add", "users list", "users revoke"],
];

const CONFIGURATION: Limit = {
    commands: ["diff", "reconcile"],
    reason: "quorate does not manage the configuration of these hosts",
    instead: { kubeadm: "use kubeadm or your configuration management", kubespray: "use Kubespray's playbooks" },
};

const KUBESPRAY_UPGRADE = {
    reason: "Kubespray's inventory declares the version, and its next run would revert an upgrade by another tool",
    instead: "change the Kubernetes version with Kubespray's upgrade-cluster.yml",
};

const KUBESPRAY_ROTATION = {
    reason: "Kubespray keeps its own copies of the keys, and its next run would mix them with the new ones",
    instead: "create a new cluster, and move the objects with `quorate export` and `quorate import`",
};

/** Why the others are refused. */
export const LIMITS: readonly Limit[] = [
    CONFIGURATION,
    {
        commands: ["kubeconfig"],
        reason: "a cluster file contains no credentials",
        instead: "copy /etc/kubernetes/admin.conf from a control plane",
    },
    {
        commands: ["upgrade"],
        reason: "a cluster file declares no release, and operating system updates need --packages",
        instead: {
            kubeadm: "change the Kubernetes version with --kubernetes VERSION",
            kubespray: KUBESPRAY_UPGRADE.instead,
        },
    },
];

/** For supported commands, how they behave differently on another installer's cluster. */
const DIFFERENCES: Readonly<Record<string, string>> = {
    status: "it also compares the cluster file with the cluster, and checks neither versions nor the age of snapshots",
    doctor: "it also lists the availability gaps, which make requests fail during maintenance",
    drill: "a failed drill names the availability gaps that can cause its failure",
    reboot: "the plan lists the availability gaps",
    upgrade:
        "it needs --kubernetes, which works on kubeadm clusters, or --packages, which skips the packages of Kubernetes, etcd and the container runtime",
    "certs renew":
        "it needs the CA keys on the control planes, and skips etcd's certificates unless kubeadm manages them there",
    rotate: "it works on kubeadm clusters with stacked etcd, and changes one flag of kube-controller-manager until --finish",
    "snapshot create":
        "it needs snapshots.recipients in the cluster file, and keeps the only copy on one control plane",
    "snapshot prune": "only this command applies the policy, and snapshots without a label count as scheduled ones",
    restore: "etcd must run on the control planes, and the snapshot must be of the same cluster",
    recover: "`quorate discover --control-plane HOST` writes the file while the API is down",
};

/** The sentence about `--cluster` in a command's help; undefined if nothing differs. */
export function clusterFileNote(command: string): string | undefined {
    if (command in DIFFERENCES) return `With --cluster, ${DIFFERENCES[command]}.`;
    const limit = LIMITS.find(({ commands }) => commands.includes(command));
    return limit && `Refused with --cluster: ${limit.reason}.`;
}

/** Why a command is refused on another installer's cluster, and what to do instead; undefined if it works. */
export function limitOf(command: string, installer: Installer): { reason: string; instead: string } | undefined {
    if (command === "upgrade --kubernetes") return installer === "kubeadm" ? undefined : KUBESPRAY_UPGRADE;
    if (command === "rotate" && installer === "kubespray") return KUBESPRAY_ROTATION;
    if (SUPPORTED_COMMANDS.includes(command)) return undefined;
    const { reason, instead } = LIMITS.find(({ commands }) => commands.includes(command)) ?? CONFIGURATION;
    return { reason, instead: typeof instead === "string" ? instead : instead[installer] };
}
