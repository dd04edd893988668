import { kubectlOk } from "../cluster/pods";
import type { ClusterLab } from "../clusterLab";
import { canonicalJson, withoutNew } from "./canonical";

/** The kinds that are declared. Controllers derive the other objects from them. */
const KINDS = [
    ...["namespaces", "nodes", "priorityclasses", "ingressclasses", "storageclasses", "runtimeclasses"],
    ...["clusterroles", "clusterrolebindings", "roles", "rolebindings", "serviceaccounts"],
    ...["configmaps", "secrets", "services", "daemonsets", "deployments", "statefulsets", "poddisruptionbudgets"],
    ...["networkpolicies", "validatingadmissionpolicies", "validatingadmissionpolicybindings"],
    ...["customresourcedefinitions", "apiservices"],
];
/** Fields that the API server sets, which differ in every creation. */
const SET_BY_SERVER = ["uid", "resourceVersion", "creationTimestamp", "generation", "managedFields"];
/** An annotation that counts rollouts, and is not part of the declared state. */
const COUNTED = "deprecated.daemonset.template.generation";
/** Bootstrap tokens expire within hours, and a killed run may have created an extra one. */
const TOKEN = /^bootstrap-token-/;
const TOKEN_SIGNATURE = /^jws-kubeconfig-/;

interface KubernetesObject {
    readonly kind: string;
    readonly metadata: {
        readonly name: string;
        readonly namespace?: string;
        readonly annotations?: Readonly<Record<string, string>>;
    };
    readonly data?: Readonly<Record<string, string>>;
    readonly spec?: Readonly<Record<string, unknown>>;
}

/** One line for each object of the cluster: kind, name, and declared fields. For Secrets, only the keys. */
export async function clusterObjects(lab: ClusterLab): Promise<string[]> {
    const json = await kubectlOk(lab, "get", KINDS.join(","), "--all-namespaces", "-o", "json");
    const { items } = JSON.parse(json) as { items: readonly KubernetesObject[] };
    return items
        .filter(({ kind, metadata }) => !(kind === "Secret" && TOKEN.test(metadata.name)))
        .map(declaredFields)
        .sort();
}

function declaredFields(object: KubernetesObject): string {
    const { kind, metadata } = object;
    const named = `${kind} ${metadata.namespace === undefined ? "" : `${metadata.namespace}/`}${metadata.name}`;
    const content: Record<string, unknown> = { ...object, metadata: omitKeys(metadata, SET_BY_SERVER) };
    delete content["status"];
    content["annotations"] = omitKeys(metadata.annotations ?? {}, [COUNTED]);
    delete (content["metadata"] as Record<string, unknown>)["annotations"];
    if (kind === "Secret") content["data"] = Object.keys(object.data ?? {});
    if (kind === "ConfigMap" && object.data) content["data"] = withoutSignatures(object.data);
    if (kind === "Node") content["spec"] = omitKeys(object.spec ?? {}, ["podCIDR", "podCIDRs"]);
    // The API server picks its address at random.
    if (named === "Service kube-system/metrics-server")
        content["spec"] = omitKeys(object.spec ?? {}, ["clusterIP", "clusterIPs"]);
    return `${named} ${withoutNew(canonicalJson(content))}`;
}

function omitKeys(value: object, keys: readonly string[]): Record<string, unknown> {
    return Object.fromEntries(Object.entries(value).filter(([key]) => !keys.includes(key)));
}

function withoutSignatures(data: Readonly<Record<string, string>>): Record<string, string> {
    return Object.fromEntries(Object.entries(data).filter(([key]) => !TOKEN_SIGNATURE.test(key)));
}
