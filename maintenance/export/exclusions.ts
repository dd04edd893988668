import { INVENTORY_RECORD } from "../../model/inventory";
import { isRecord } from "../../model/records";
import { PROXY_SERVER } from "../../steps/localBalancer/localBalancerScripts";
import {
    ABORTED_NAME,
    DRAINED_NAME,
    FAULTS_NAME,
    MIRROR_NAME,
    POWER_NAME,
    UNATTENDED_NAME,
} from "../adapters/kubernetes/runRecords";
import { isUserObject } from "../adapters/users/userObjects";
import { groupKind, objectKey, type ApiObject } from "./apiObject";

// Decides which objects `quorate export` leaves out, because the cluster creates them itself or they are valid only in
// this cluster.

/** Kinds that are never read or exported, with the reason. */
export const KINDS_LEFT_OUT: Readonly<Record<string, string>> = {
    events: "short-lived history",
    "events.events.k8s.io": "short-lived history",
    nodes: "registered by each kubelet",
    "leases.coordination.k8s.io": "heartbeats and leader election",
    "leasecandidates.coordination.k8s.io": "leader election",
    "csinodes.storage.k8s.io": "registered by each kubelet",
    "csistoragecapacities.storage.k8s.io": "free capacity, reported by CSI drivers",
    "volumeattachments.storage.k8s.io": "current attachments of volumes to nodes",
    "certificatesigningrequests.certificates.k8s.io": "one-time requests",
    ...Object.fromEntries(
        [
            ...["ciliumnodes", "ciliumendpoints", "ciliumidentities"].map((name) => `${name}.cilium.io`),
            ...["blockaffinities", "ipamblocks", "ipamhandles"].map((name) => `${name}.crd.projectcalico.org`),
        ].map((name) => [name, "the CNI plugin's state for this cluster's nodes and Pods"]),
    ),
};

/** Kinds that are exported only on request. */
export const SECRETS: Readonly<Record<string, string>> = {
    secrets: "would be written unencrypted; include them with --secrets",
};

/**
 * The field managers of the cluster itself: Kubernetes' components, kubeadm, and the steps of `pulumi up` that install
 * the pod network, DNS and the inventory. A client that sets no manager is recorded under its binary's name.
 */
const CLUSTER_MANAGERS: readonly (string | undefined)[] = [
    "kube-apiserver",
    "api-priority-and-fairness-config-producer-v1",
    "kube-controller-manager",
    "cloud-controller-manager",
    "kube-scheduler",
    "kubelet",
    "kubeadm",
    "quorate",
    PROXY_SERVER.manager,
];

/** Whether a field manager is a component of the cluster, not a user's tool. */
export function isClusterManager(manager: string | undefined): boolean {
    return CLUSTER_MANAGERS.includes(manager);
}

/** Objects that contain this cluster's addresses, CA or version, by `objectKey`. */
const CLUSTER_SPECIFIC: readonly RegExp[] = [
    /^ConfigMap kube-system\/(kube-proxy|kubeadm-config|kubelet-config|flannel|extension-apiserver-authentication)$/,
    /^ConfigMap (kube-public\/cluster-info|.*\/kube-root-ca\.crt)$/,
    new RegExp(`^ConfigMap ${INVENTORY_RECORD.namespace}/${INVENTORY_RECORD.name}$`),
    /^DaemonSet\.apps kube-system\/(kube-proxy|flannel)$/,
    /^Secret kube-system\/(kubeadm-certs|bootstrap-token-[a-z0-9]{6})$/,
    /^(Service|Endpoints|EndpointSlice\.discovery\.k8s\.io) default\/kubernetes$/,
    /^ServiceCIDR\.networking\.k8s\.io \/kubernetes$/,
];

/** Velero runs any of these that has no status. It recreates the Backups from its backup storage location. */
const VELERO_OPERATIONS =
    /^((PodVolume)?(Backup|Restore)|Data(Up|Down)load|(DeleteBackup|Download|ServerStatus)Request)\.velero\.io$/;

/**
 * The ServiceAccounts in kube-system that Kubernetes creates for its controllers (with roles `system:controller:NAME`),
 * and kubeadm for kube-proxy. Any others there belong to users.
 */
const SYSTEM_ACCOUNTS: readonly string[] = [
    ...[
        ...["attachdetach", "certificate", "clusterrole-aggregation", "cronjob", "daemon-set", "deployment"],
        ...["device-taint-eviction", "disruption", "endpoint", "endpointslice", "endpointslicemirroring"],
        ...["ephemeral-volume", "expand", "job", "namespace", "node", "pv-protection", "pvc-protection", "replicaset"],
        ...["replication", "resource-claim", "resourcequota", "route", "selinux-warning", "service-account"],
        ...["service-cidrs", "service", "statefulset", "storage-version-migrator", "taint-eviction"],
        ...["ttl-after-finished", "ttl", "validatingadmissionpolicy-status", "volumeattributesclass-protection"],
    ].map((name) => `${name}-controller`),
    ...["bootstrap-signer", "generic-garbage-collector", "horizontal-pod-autoscaler", "persistent-volume-binder"],
    ...["kube-apiserver-serving-clustertrustbundle-publisher", "legacy-service-account-token-cleaner"],
    ...["pod-garbage-collector", "podcertificaterequestcleaner", "root-ca-cert-publisher"],
    ...["storage-version-garbage-collector", "token-cleaner", "kube-proxy"],
];

interface ObjectRule {
    readonly applies: (object: ApiObject) => boolean;
    /** The key under `leftOut` in the JSON summary. Programs read it, so it never changes. */
    readonly key: string;
    readonly why: string;
    /** Whether users create or edit such objects, so that the summary lists them by name. */
    readonly isNotable?: boolean;
}

/** The first rule that applies is reported. */
export const OBJECTS_LEFT_OUT: readonly ObjectRule[] = [
    {
        applies: ({ metadata: { ownerReferences = [] } }) =>
            ownerReferences.some(({ controller }) => controller === true),
        key: "a controller makes them out of others",
        why: "owned by a controller, which recreates them",
    },
    {
        applies: ({ metadata }) => metadata.deletionTimestamp !== undefined,
        key: "they are being deleted",
        why: "being deleted",
        isNotable: true,
    },
    {
        applies: isUserObject,
        key: "they belong to personal kubeconfigs",
        why: "accounts and role bindings of personal kubeconfigs; an import would bring back revoked roles",
    },
    {
        applies: isWrittenByCluster,
        key: "the cluster makes them, and nobody has changed them",
        why: "created by the cluster and never edited",
    },
    {
        applies: isBuiltInAccount,
        key: "the cluster makes an empty one for each namespace, and for each of its controllers",
        why: "default ServiceAccounts of namespaces and built-in controllers",
    },
    { applies: isMaintenanceObject, key: "quorate writes them while it is at work", why: "state of a quorate run" },
    {
        applies: (object) => CLUSTER_SPECIFIC.some((pattern) => pattern.test(objectKey(object))),
        key: "they are specific to this cluster",
        why: "edited, but contain this cluster's addresses, credentials or version",
        isNotable: true,
    },
    {
        applies: (object) => hasEnded(object) || isFinishedOperation(object),
        key: "they have ended, and would run again",
        why: "finished, and would run again",
        isNotable: true,
    },
    {
        applies: (object) => VELERO_OPERATIONS.test(groupKind(object)),
        key: "they are Velero operations, and would run again",
        why: "Velero operations, which would run again",
        isNotable: true,
    },
    {
        applies: ({ kind, metadata }) =>
            kind === "PersistentVolume" && metadata.annotations?.["pv.kubernetes.io/provisioned-by"] !== undefined,
        key: "they were made for claims, for which each cluster makes its own; with two clusters on one disk, one would delete it",
        why: "dynamically provisioned volumes; a second cluster could delete the disk",
    },
];

/** The rule that excludes an object; undefined if it is exported. Needs its `managedFields`. Pure. */
export function exclusionRule(object: ApiObject): ObjectRule | undefined {
    return OBJECTS_LEFT_OUT.find(({ applies }) => applies(object));
}

/** One-time custom resources, such as Argo Workflows, Tekton runs and database backups, have a completion time and a final state. */
function isFinishedOperation({ status }: ApiObject): boolean {
    if (!isRecord(status)) return false;
    const { phase, conditions } = status;
    const times = ["completionTime", "completionTimestamp", "finishedAt", "stoppedAt"];
    const isFinal = (state: unknown) => /^(completed?|succeeded|(partially)?failed|error)$/i.test(String(state));
    const isDecided = (one: unknown) => isRecord(one) && one["type"] === "Succeeded" && one["status"] !== "Unknown";
    return (
        times.some((name) => Boolean(status[name])) &&
        (isFinal(phase) || (Array.isArray(conditions) && conditions.some(isDecided)))
    );
}

/** Writes through subresources, such as status, are ignored, because no user declared them. */
function isWrittenByCluster({ metadata: { managedFields = [] } }: ApiObject): boolean {
    const writers = managedFields.filter(({ subresource = "" }) => subresource === "");
    return writers.length > 0 && writers.every(({ manager }) => isClusterManager(manager));
}

/** A ServiceAccount that has only a name has no field manager, whichever client created it. */
function isBuiltInAccount({ kind, metadata: { name, namespace, managedFields = [] } }: ApiObject): boolean {
    if (kind !== "ServiceAccount" || managedFields.length > 0) return false;
    return name === "default" || (namespace === "kube-system" && SYSTEM_ACCOUNTS.includes(name));
}

const RUN_RECORDS = [MIRROR_NAME, ABORTED_NAME, FAULTS_NAME, DRAINED_NAME, POWER_NAME, UNATTENDED_NAME];

function isMaintenanceObject({ kind, metadata: { name, labels } }: ApiObject): boolean {
    if (kind !== "ConfigMap") return false;
    return RUN_RECORDS.includes(name) || labels?.["app.kubernetes.io/name"] === "quorate-probe";
}

interface CompletionStatus {
    readonly phase?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
}

function hasEnded({ kind, apiVersion, status }: ApiObject): boolean {
    const { phase = "", conditions = [] } = (status ?? {}) as CompletionStatus;
    if (kind === "Pod" && apiVersion === "v1") return ["Succeeded", "Failed"].includes(phase);
    if (kind !== "Job" || !apiVersion.startsWith("batch/")) return false;
    return conditions.some(({ type, status: state }) => ["Complete", "Failed"].includes(type) && state === "True");
}
