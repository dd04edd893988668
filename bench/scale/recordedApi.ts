import { recordedCluster } from "./recordedCluster";
import type { RecordedObject } from "./recordedObject";

// A fake API server that serves the objects of a synthetic cluster.

/** A request to the recorded API. */
export interface ApiRequest {
    readonly method: string;
    /** With the query. */
    readonly url: string;
    readonly accept: string;
}

export interface ApiResponse {
    readonly status: number;
    /** JSON. */
    readonly body: string;
}

/** An object that is serialized only once, so that the server takes little CPU time from the measured process. */
interface SerializedObject {
    readonly object: RecordedObject;
    readonly whole: string;
    readonly metadata: string;
}

const KINDS: Readonly<Record<string, string>> = {
    nodes: "Node",
    pods: "Pod",
    deployments: "Deployment",
    replicasets: "ReplicaSet",
    statefulsets: "StatefulSet",
    daemonsets: "DaemonSet",
    poddisruptionbudgets: "PodDisruptionBudget",
    endpointslices: "EndpointSlice",
    volumeattachments: "VolumeAttachment",
    persistentvolumes: "PersistentVolume",
    resourcequotas: "ResourceQuota",
    jobs: "Job",
    services: "Service",
    persistentvolumeclaims: "PersistentVolumeClaim",
    replicationcontrollers: "ReplicationController",
    secrets: "Secret",
    configmaps: "ConfigMap",
    serviceaccounts: "ServiceAccount",
    cronjobs: "CronJob",
    horizontalpodautoscalers: "HorizontalPodAutoscaler",
    ingresses: "Ingress",
    validatingwebhookconfigurations: "ValidatingWebhookConfiguration",
    mutatingwebhookconfigurations: "MutatingWebhookConfiguration",
    validatingadmissionpolicies: "ValidatingAdmissionPolicy",
};

/** `/api/v1/...` or `/apis/GROUP/VERSION/...`, then perhaps a namespace, a resource, a name and a subresource. */
const PATH =
    /^\/(?:api\/(?=v1)|apis\/(?=[^/]+\/))((?:[^/]+\/)?v\d+)(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/([^/]+)(?:\/([^/]+))?)?$/;

/**
 * Responds like an API server of the recorded cluster. It never changes: evictions and patches succeed without effect.
 */
export function recordedApi(cluster = recordedCluster()): (request: ApiRequest) => ApiResponse {
    const objects = new Map(
        [...cluster].map(([resource, all]) => [resource, all.map((one) => written(resource, one))]),
    );
    return ({ method, url, accept }) => {
        const { pathname, searchParams } = new URL(url, "https://localhost");
        const [, version = "", namespace, resource = "", name, subresource] =
            PATH.exec(pathname.replace(/\/$/, "")) ?? [];
        const all = objects.get(version === "v1" ? resource : `${version}/${resource}`);
        if (all === undefined) return discovery(pathname, [...objects.keys()]) ?? refusal(404, `no ${pathname}`);
        if (subresource === "eviction") return success();
        if (method !== "GET" && searchParams.get("dryRun") !== "All") return refusal(403, "this cluster is recorded");
        if (method === "POST") return success();
        const here =
            namespace === undefined ? all : all.filter(({ object }) => object.metadata.namespace === namespace);
        const form = accept.includes("as=PartialObjectMetadata") ? "metadata" : "whole";
        if (name !== undefined) {
            const found = here.find(({ object }) => object.metadata.name === name);
            return found === undefined ? refusal(404, `no ${name}`) : { status: 200, body: found[form] };
        }
        return listOf(here.filter(selection(searchParams)), searchParams, { form, version, resource });
    };
}

function written(resource: string, object: RecordedObject): SerializedObject {
    const [name = "", ...version] = resource.split("/").reverse();
    const type = { kind: KINDS[name], apiVersion: version.reverse().join("/") || "v1" };
    const partial = { kind: "PartialObjectMetadata", apiVersion: "meta.k8s.io/v1", metadata: object.metadata };
    return { object, whole: JSON.stringify({ ...type, ...object }), metadata: JSON.stringify(partial) };
}

interface Form {
    readonly form: "whole" | "metadata";
    readonly version: string;
    readonly resource: string;
}

function listOf(
    found: readonly SerializedObject[],
    query: URLSearchParams,
    { form, version, resource }: Form,
): ApiResponse {
    const from = Number(query.get("continue") ?? 0);
    const limit = Number(query.get("limit") ?? 0) || found.length;
    const rest = found.length - from - limit;
    const next = rest > 0 ? { continue: String(from + limit), remainingItemCount: rest } : {};
    const type =
        form === "metadata"
            ? { kind: "PartialObjectMetadataList", apiVersion: "meta.k8s.io/v1" }
            : { kind: `${KINDS[resource]}List`, apiVersion: version };
    const metadata = { resourceVersion: "48120400", ...next };
    const page = found.slice(from, from + limit);
    const head = JSON.stringify({ ...type, metadata }).slice(0, -1);
    return { status: 200, body: `${head},"items":[${page.map((one) => one[form]).join(",")}]}` };
}

/** Supports the field selectors that all API server versions have, and equality label selectors. */
function selection(query: URLSearchParams): (one: SerializedObject) => boolean {
    const fields = pairs(query.get("fieldSelector"));
    const labels = pairs(query.get("labelSelector"));
    return ({ object: { metadata, spec } }) => {
        const known: Readonly<Record<string, unknown>> = {
            "metadata.name": metadata.name,
            "metadata.namespace": metadata.namespace,
            "spec.nodeName": spec !== undefined && "nodeName" in spec ? spec.nodeName : "",
        };
        return (
            fields.every(([field, value]) => known[field] === value) &&
            labels.every(([label, value]) => metadata.labels?.[label] === value)
        );
    };
}

function pairs(selector: string | null): [string, string][] {
    return (selector ?? "")
        .split(",")
        .filter((part) => part !== "")
        .map((part) => {
            const [key = "", value = ""] = part.split(/==?/);
            return [key, value];
        });
}

/** The discovery responses that kubectl requests first. */
function discovery(path: string, resources: readonly string[]): ApiResponse | undefined {
    const groups = new Set(resources.filter((one) => one.includes("/")).map((one) => one.replace(/\/[^/]+$/, "")));
    if (path === "/version") return json({ major: "1", minor: "36", gitVersion: "v1.36.3" });
    if (path === "/api") return json({ kind: "APIVersions", versions: ["v1"] });
    if (path === "/apis") {
        const described = [...groups].map((groupVersion) => {
            const version = { groupVersion, version: groupVersion.split("/")[1] };
            return { name: groupVersion.split("/")[0], versions: [version], preferredVersion: version };
        });
        return json({ kind: "APIGroupList", apiVersion: "v1", groups: described });
    }
    const groupVersion = path.replace(/^\/apis?\//, "");
    const own = resources.filter((one) =>
        groupVersion === "v1" ? !one.includes("/") : one.startsWith(`${groupVersion}/`),
    );
    if (own.length === 0) return undefined;
    const described = own.map((one) => {
        const name = one.split("/").at(-1) ?? "";
        const isNamespaced = !["nodes", "volumeattachments"].includes(name);
        return { name, singularName: "", namespaced: isNamespaced, kind: KINDS[name], verbs: ["get", "list", "patch"] };
    });
    const eviction = { name: "pods/eviction", singularName: "", namespaced: true, kind: "Eviction", verbs: ["create"] };
    const more = groupVersion === "v1" ? [{ ...eviction, group: "policy", version: "v1" }] : [];
    return json({ kind: "APIResourceList", apiVersion: "v1", groupVersion, resources: [...described, ...more] });
}

function json(body: object): ApiResponse {
    return { status: 200, body: JSON.stringify(body) };
}

function success(): ApiResponse {
    return { status: 201, body: JSON.stringify({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Success" }) };
}

function refusal(code: number, message: string): ApiResponse {
    const body = { kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, code };
    return { status: code, body: JSON.stringify(body) };
}
