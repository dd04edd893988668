import { groupKind, type ApiObject } from "./apiObject";

/** Kinds that are not listed, custom resources among them. */
const ALL_OTHERS = "*";

/** Kinds in dependency order. Within a stage the order does not matter. */
const STAGES: readonly (readonly string[])[] = [
    ["CustomResourceDefinition.apiextensions.k8s.io"],
    ["Namespace"],
    [
        "StorageClass.storage.k8s.io",
        "VolumeAttributesClass.storage.k8s.io",
        "PriorityClass.scheduling.k8s.io",
        "RuntimeClass.node.k8s.io",
        "IngressClass.networking.k8s.io",
        "PersistentVolume",
        "ClusterRole.rbac.authorization.k8s.io",
        "Role.rbac.authorization.k8s.io",
        "ServiceAccount",
    ],
    [
        "ClusterRoleBinding.rbac.authorization.k8s.io",
        "RoleBinding.rbac.authorization.k8s.io",
        "ConfigMap",
        "Secret",
        "PersistentVolumeClaim",
        "Service",
    ],
    [ALL_OTHERS],
    [
        "Pod",
        "ReplicationController",
        "ReplicaSet.apps",
        "Deployment.apps",
        "StatefulSet.apps",
        "DaemonSet.apps",
        "Job.batch",
        "CronJob.batch",
    ],
    // These depend on workloads, and would reject every request until those are running.
    [
        "APIService.apiregistration.k8s.io",
        "ValidatingAdmissionPolicy.admissionregistration.k8s.io",
        "ValidatingAdmissionPolicyBinding.admissionregistration.k8s.io",
        "MutatingAdmissionPolicy.admissionregistration.k8s.io",
        "MutatingAdmissionPolicyBinding.admissionregistration.k8s.io",
        "ValidatingWebhookConfiguration.admissionregistration.k8s.io",
        "MutatingWebhookConfiguration.admissionregistration.k8s.io",
    ],
];

/** Groups the objects into stages in dependency order. The objects of a stage can be applied concurrently. Pure. */
export function inStages(objects: readonly ApiObject[]): readonly (readonly ApiObject[])[] {
    const listed = new Set(STAGES.flat());
    const stageOf = (object: ApiObject) => (listed.has(groupKind(object)) ? groupKind(object) : ALL_OTHERS);
    return STAGES.map((kinds) => objects.filter((object) => kinds.includes(stageOf(object)))).filter(
        (stage) => stage.length > 0,
    );
}
