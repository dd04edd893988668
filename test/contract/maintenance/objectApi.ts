import { isDeepStrictEqual } from "node:util";
import type { ApiObject } from "../../../maintenance/export/apiObject";
import { declared } from "../../../maintenance/export/declared";
import { collectionPath, type ApiResource } from "../../../maintenance/adapters/kubernetes/client/apiResources";
import { parse } from "yaml";
import { canonicalJson } from "./awkwardValues";
import { refusal, startRebootApi, type FakeResponse, type ReceivedRequest, type RebootApi } from "./rebootApi";

const VERBS = ["create", "get", "list", "patch"];
const kind = (apiVersion: string, name: string, kindName: string, namespaced = true): ApiResource => {
    return { apiVersion, name, kind: kindName, namespaced, verbs: VERBS };
};
const DEFINITIONS = kind("apiextensions.k8s.io/v1", "customresourcedefinitions", "CustomResourceDefinition", false);

const exactInteger = (_: unknown, value: unknown) =>
    typeof value === "bigint" && Number.isSafeInteger(Number(value)) ? Number(value) : value;

/** A minimal API server for exports and imports: discovery, lists and server-side apply, with objects in memory. */
export class ObjectApi {
    /** The stored objects, by API path. */
    readonly objects = new Map<string, ApiObject>();
    /** API versions whose aggregated API server is unavailable. */
    readonly silent = new Set<string>();
    readonly kinds: ApiResource[] = [
        kind("v1", "namespaces", "Namespace", false),
        kind("v1", "configmaps", "ConfigMap"),
        kind("v1", "secrets", "Secret"),
        kind("v1", "events", "Event"),
        { ...kind("v1", "componentstatuses", "ComponentStatus", false), verbs: ["get", "list"] },
        kind("v1", "pods/log", "Pod"),
        kind("apps/v1", "deployments", "Deployment"),
        DEFINITIONS,
    ];
    /** Whether integers beyond 2^53 keep their digits. Keys are then sorted. */
    isExact = false;
    /** A mutating webhook. */
    admit = (object: ApiObject): ApiObject => object;
    /** The message with which every server-side apply fails. */
    applyError: string | undefined;
    private server: RebootApi | undefined;

    static async start(objects: readonly ApiObject[] = []): Promise<ObjectApi> {
        const started = new ObjectApi();
        started.server = await startRebootApi((request) => {
            const answer = started.answer(request);
            // JSON.stringify cannot write a bigint.
            return started.isExact ? { ...answer, body: Buffer.from(canonicalJson(answer.body)) } : answer;
        });
        for (const object of objects) started.put(object, "kubectl");
        return started;
    }

    get api() {
        return this.server!.api;
    }

    /** The paths of the changed objects, in order. */
    get applied(): readonly string[] {
        return this.server!.requests.filter(({ method, query }) => method !== "GET" && !query.has("dryRun")).map(
            ({ path }) => path,
        );
    }

    async stop(): Promise<void> {
        await this.server?.close();
    }

    /** Stores an object as written by this field manager. */
    put(object: ApiObject, manager: string): ApiObject {
        const resource = this.kinds.find((served) => served.kind === object.kind)!;
        const { name, namespace } = object.metadata;
        const metadata = { ...object.metadata, uid: `uid-${this.objects.size}`, managedFields: [{ manager }] };
        const stored = { ...object, metadata, status: {} };
        this.objects.set(`${collectionPath(resource, namespace)}/${name}`, stored);
        return stored;
    }

    private answer(request: ReceivedRequest): FakeResponse {
        const { path, query } = request;
        if (path === "/apis") return { body: { groups: this.groups() } };
        const apiVersion = path.replace(/^\/apis?\//, "");
        const served = this.kinds.filter((resource) => resource.apiVersion === apiVersion);
        if (this.silent.has(apiVersion)) return refusal(503, "service unavailable");
        if (served.length > 0) return { body: { resources: served } };
        const [, name] = /\/v1\/(?:namespaces\/[^/]+\/(?=.))?([^/]+)/.exec(path) ?? [];
        const resource = this.kinds.find((one) => one.name === name && path.includes(`/${one.apiVersion}/`));
        if (resource === undefined) return refusal(404, "the server could not find the requested resource");
        if (request.method === "POST")
            return { status: 201, body: this.put(request.body as ApiObject, "quorate-import") };
        if (request.method === "PATCH") return this.apply(request);
        if (!path.endsWith(`/${resource.name}`)) {
            const found = this.objects.get(path);
            return found === undefined ? refusal(404, `${path} not found`) : { body: found };
        }
        const [label = "", value] = (query.get("labelSelector") ?? "").split("=");
        const items = [...this.objects.values()].filter(
            ({ kind: found, metadata }) =>
                found === resource.kind &&
                (!path.includes("/namespaces/") || path.includes(`/namespaces/${metadata.namespace}/`)) &&
                (label === "" || metadata.labels?.[label] === value),
        );
        return { body: { metadata: {}, items } };
    }

    private groups(): readonly object[] {
        const versions = [...new Set(this.kinds.map(({ apiVersion }) => apiVersion))].filter((one) => one !== "v1");
        return [...versions, ...this.silent].map((groupVersion) => {
            return { versions: [{ groupVersion }], preferredVersion: { groupVersion } };
        });
    }

    private apply({ path, query, body, text }: ReceivedRequest): FakeResponse {
        if (this.applyError !== undefined) return refusal(500, this.applyError);
        // The real server parses the body as YAML 1.1, which rejects or folds these characters.
        if (/[\x7f-\x9f\u2028\u2029\ufffe\uffff]/.test(text)) return refusal(400, "control characters are not allowed");
        const object = this.admit(
            (this.isExact ? parse(text, exactInteger, { schema: "json", intAsBigInt: true }) : body) as ApiObject,
        );
        const { namespace } = object.metadata;
        if (namespace !== undefined && !this.objects.has(`/api/v1/namespaces/${namespace}`))
            return refusal(404, `namespaces "${namespace}" not found`);
        const before = this.objects.get(path);
        const owner = before?.metadata.managedFields?.[0]?.manager ?? "";
        const manager = query.get("fieldManager") ?? "";
        const isSame = before !== undefined && isDeepStrictEqual(declared(before), declared(object));
        if (before !== undefined && !isSame && owner !== manager && query.get("force") !== "true") {
            const message = `conflict with "${owner}" using ${object.apiVersion}`;
            return refusal(409, `Apply failed with 1 conflict: ${message}: .data.a`, [
                { reason: "FieldManagerConflict", message, field: ".data.a" },
            ]);
        }
        if (query.get("dryRun") === "All") return { body: object };
        if (object.kind === DEFINITIONS.kind) this.define(object);
        return { status: before === undefined ? 201 : 200, body: isSame ? before : this.put(object, manager) };
    }

    /** Registers a custom resource kind. As on a real API server, it is served after a short delay. */
    private define({ spec }: ApiObject): void {
        const { group, names } = spec as { group: string; names: { plural: string; kind: string } };
        setTimeout(() => this.kinds.push(kind(`${group}/v1`, names.plural, names.kind)), 100);
    }
}
