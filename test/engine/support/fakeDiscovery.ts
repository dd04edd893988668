/** The resources that the fake API server serves, by API version. The real plugin watches more kinds than it writes. */
export const resources: Readonly<Record<string, readonly [name: string, kind: string, namespaced: boolean][]>> = {
    v1: [
        ["namespaces", "Namespace", false],
        ["configmaps", "ConfigMap", true],
        ["endpoints", "Endpoints", true],
        ["events", "Event", true],
        ["persistentvolumeclaims", "PersistentVolumeClaim", true],
        ["secrets", "Secret", true],
        ["services", "Service", true],
        ["pods", "Pod", true],
    ],
    "apps/v1": [
        ["deployments", "Deployment", true],
        ["deployments/status", "Deployment", true],
        ["daemonsets", "DaemonSet", true],
        ["replicasets", "ReplicaSet", true],
        ["statefulsets", "StatefulSet", true],
    ],
    "batch/v1": [["jobs", "Job", true]],
    "networking.k8s.io/v1": [["ingresses", "Ingress", true]],
    "discovery.k8s.io/v1": [["endpointslices", "EndpointSlice", true]],
    "policy/v1": [["poddisruptionbudgets", "PodDisruptionBudget", true]],
    "rbac.authorization.k8s.io/v1": [["clusterroles", "ClusterRole", false]],
};

const verbs = ["create", "delete", "get", "list", "patch", "watch"];

const groups = Object.keys(resources)
    .filter((groupVersion) => groupVersion !== "v1")
    .map((groupVersion) => {
        const [name, version] = groupVersion.split("/");
        return { name, versions: [{ groupVersion, version }], preferredVersion: { groupVersion, version } };
    });

/** The responses of the discovery API, by path. */
export const discovery: ReadonlyMap<string, object> = new Map<string, object>([
    ["/version", { major: "1", minor: "36", gitVersion: "v1.36.3" }],
    ["/api", { kind: "APIVersions", versions: ["v1"] }],
    ["/apis", { kind: "APIGroupList", apiVersion: "v1", groups }],
    ...Object.entries(resources).map(([groupVersion, served]): [string, object] => [
        groupVersion === "v1" ? "/api/v1" : `/apis/${groupVersion}`,
        {
            kind: "APIResourceList",
            groupVersion,
            resources: served.map(([name, kind, namespaced]) => ({ name, kind, namespaced, verbs })),
        },
    ]),
]);
