import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { IncomingMessage, ServerResponse } from "node:http";
import { parse } from "yaml";
import { isObject } from "../../../lab/engine/protocol/values";
import { discovery, resources } from "./fakeDiscovery";
import { type ObjectList, serveWatch } from "./fakeWatch";

/** A stored Kubernetes object. */
export interface StoredObject {
    apiVersion: string;
    kind: string;
    metadata: Record<string, unknown> & { name: string; namespace?: string };
    [member: string]: unknown;
}

/** A write request that the server has received. */
export interface SeenRequest {
    readonly method: string;
    readonly path: string;
    readonly query: URLSearchParams;
    readonly body: unknown;
}

/** An entry of `managedFields`. The fake tracks managers by object, not by field. */
export function managedBy(manager: string | null, operation: "Apply" | "Update", apiVersion = "v1") {
    return { manager, operation, apiVersion, fieldsType: "FieldsV1", fieldsV1: { "f:metadata": {} } };
}

class Refusal extends Error {
    constructor(
        readonly code: number,
        readonly reason: string,
        message: string,
        readonly details?: { kind: string; name: string },
    ) {
        super(message);
    }
}

/** A minimal API server for the plugin's contract: objects in memory, create, apply, dry run, watch, delete. */
export class FakeApiServer {
    readonly objects = new Map<string, StoredObject>();
    readonly requests: SeenRequest[] = [];
    /** Called after each persisted write. It may change the object, as a controller would. */
    onWrite: (object: StoredObject) => void = () => undefined;
    private revision = 0;
    private readonly server = createServer((request, response) => void this.serve(request, response));

    async start(): Promise<void> {
        await new Promise<void>((resolve) => this.server.listen(0, "127.0.0.1", resolve));
        this.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "default" }, status: { phase: "Active" } });
    }

    async stop(): Promise<void> {
        this.server.closeAllConnections();
        await new Promise((resolve) => this.server.close(resolve));
    }

    /** A kubeconfig for this server. */
    get kubeconfig(): string {
        const server = `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
        return JSON.stringify({
            apiVersion: "v1",
            kind: "Config",
            "current-context": "fake",
            clusters: [{ name: "fake", cluster: { server, "insecure-skip-tls-verify": true } }],
            users: [{ name: "fake", user: { token: "fake" } }],
            contexts: [{ name: "fake", context: { cluster: "fake", user: "fake" } }],
        });
    }

    /** The write requests with this HTTP method, including dry runs. */
    writes(method: string): SeenRequest[] {
        return this.requests.filter((request) => request.method === method);
    }

    /** Stores an object directly, without a request. */
    put(object: StoredObject): StoredObject {
        const [name] = this.find(object.apiVersion, ([, kind]) => kind === object.kind);
        const stored = this.stamp(object);
        this.objects.set(
            `${object.apiVersion}/${name}/${object.metadata.namespace ?? ""}/${object.metadata.name}`,
            stored,
        );
        return stored;
    }

    /** The object of this kind and name. */
    get(kind: string, name: string): StoredObject | undefined {
        return [...this.objects.values()].find((object) => object.kind === kind && object.metadata.name === name);
    }

    /** The object of this kind and name. @throws when there is none. */
    existing(kind: string, name: string): StoredObject {
        const found = this.get(kind, name);
        if (found === undefined) throw new Error(`no ${kind} ${name}`);
        return found;
    }

    /** Removes an object and its dependents, as happens when its finalizers are done. */
    remove(kind: string, name: string): void {
        const { uid } = this.existing(kind, name).metadata;
        for (const [key, { metadata }] of this.objects) {
            const owners = (metadata["ownerReferences"] ?? []) as { uid: string }[];
            if (metadata["uid"] === uid || owners.some((owner) => owner.uid === uid)) this.objects.delete(key);
        }
    }

    private stamp(object: StoredObject): StoredObject {
        this.revision += 1;
        const metadata = { uid: `uid-${this.revision}`, generation: 1, ...object.metadata };
        return { ...object, metadata: { ...metadata, resourceVersion: String(this.revision) } };
    }

    private find(apiVersion: string, wanted: (resource: readonly [string, string, boolean]) => boolean) {
        const found = resources[apiVersion]?.find(wanted);
        if (found === undefined) throw new Refusal(404, "NotFound", "the server could not find the requested resource");
        return found;
    }

    private async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
        const pieces: Buffer[] = [];
        for await (const piece of request) pieces.push(piece as Buffer);
        const url = new URL(request.url ?? "", "http://fake");
        const text = Buffer.concat(pieces).toString();
        // The real plugin sends an apply patch as YAML.
        const body: unknown = text === "" ? undefined : parse(text);
        const seen = { method: request.method ?? "", path: url.pathname, query: url.searchParams, body };
        this.requests.push(seen);
        const respond = (code: number, value: unknown): void => {
            response.writeHead(code, { "Content-Type": "application/json" }).end(JSON.stringify(value));
        };
        try {
            // An empty body is a valid protobuf message: an OpenAPI document without schemas.
            if (seen.path === "/openapi/v2") response.end();
            else if (seen.query.has("watch")) serveWatch(response, () => this.answer(seen) as ObjectList);
            else respond(200, this.answer(seen));
        } catch (error) {
            if (!(error instanceof Refusal)) throw error;
            const { code, reason, message, details } = error;
            respond(code, { apiVersion: "v1", kind: "Status", status: "Failure", code, reason, message, details });
        }
    }

    private answer(request: SeenRequest): unknown {
        if (discovery.has(request.path)) return discovery.get(request.path);
        const match =
            /^\/(?:api\/(?<core>v1)|apis\/(?<group>[^/]+\/[^/]+))(?:(?:\/namespaces\/(?<namespace>[^/]+))?\/(?<resource>[^/]+)(?:\/(?<name>[^/]+))?)?$/.exec(
                request.path,
            );
        const { core, group, namespace = "", resource, name } = match?.groups ?? {};
        const apiVersion = core ?? group ?? "";
        const [, kind] = this.find(apiVersion, ([plural]) => plural === resource);
        const prefix = `${apiVersion}/${resource}/${namespace}/`;
        if (name !== undefined) return this.single(request, prefix + name);
        if (request.method === "POST") return this.create(request, prefix, namespace);
        const metadata = { resourceVersion: String(this.revision) };
        return { apiVersion, kind: `${kind}List`, metadata, items: this.list(prefix, request.query) };
    }

    private list(prefix: string, query: URLSearchParams): StoredObject[] {
        const [key = "", value] = (query.get("labelSelector") ?? "").split("=");
        const items = [...this.objects].filter(([path]) => path.startsWith(prefix)).map(([, object]) => object);
        return items.filter(({ metadata }) => (metadata["labels"] as Record<string, string>)?.[key] === value);
    }

    private create({ body, query }: SeenRequest, prefix: string, namespace: string): StoredObject {
        const object = body as StoredObject;
        if (namespace !== "" && this.get("Namespace", namespace) === undefined) {
            throw new Refusal(404, "NotFound", `namespaces "${namespace}" not found`, {
                kind: "namespaces",
                name: namespace,
            });
        }
        if (this.objects.has(prefix + object.metadata.name)) {
            throw new Refusal(409, "AlreadyExists", `${object.kind} "${object.metadata.name}" already exists`);
        }
        const managedFields = [managedBy(query.get("fieldManager"), "Update", object.apiVersion)];
        return this.keep(prefix, { ...object, metadata: { ...object.metadata, managedFields } }, query);
    }

    private single(request: SeenRequest, key: string): unknown {
        const { method, query, body } = request;
        const stored = this.objects.get(key);
        const prefix = key.slice(0, key.lastIndexOf("/") + 1);
        if (method === "PATCH" && isObject(body)) return this.apply(prefix, stored, body as StoredObject, query);
        if (stored === undefined) throw new Refusal(404, "NotFound", `"${key}" not found`);
        if (method === "GET") return stored;
        if (method === "PATCH")
            return this.jsonPatch(stored, (body ?? []) as { op: string; path: string; value: unknown }[]);
        if (stored.metadata["finalizers"] === undefined) this.remove(stored.kind, stored.metadata.name);
        else stored.metadata["deletionTimestamp"] = new Date().toISOString();
        return { apiVersion: "v1", kind: "Status", status: "Success" };
    }

    private apply(prefix: string, stored: StoredObject | undefined, applied: StoredObject, query: URLSearchParams) {
        const owner = query.get("fieldManager");
        const managers = (stored?.metadata["managedFields"] ?? []) as { manager: string; operation: string }[];
        const foreign = managers.find(({ manager }) => manager !== owner);
        if (foreign !== undefined && query.get("force") !== "true") {
            throw new Refusal(409, "Conflict", `Apply failed with 1 conflict: conflict with "${foreign.manager}"`);
        }
        const generation = Number(stored?.metadata["generation"] ?? 0) + 1;
        const metadata = { ...stored?.metadata, ...applied.metadata, generation };
        const kept = stored === undefined ? {} : { status: stored["status"] };
        const managedFields = [managedBy(owner, "Apply", applied.apiVersion)];
        return this.keep(prefix, { ...applied, ...kept, metadata: { ...metadata, managedFields } }, query);
    }

    private jsonPatch(stored: StoredObject, operations: { op: string; path: string; value: unknown }[]): StoredObject {
        for (const { op, path, value } of operations) {
            const steps = path.split("/").slice(1);
            const last = steps.pop() ?? "";
            const holder = steps.reduce<unknown>((part, step) => (part as Record<string, unknown>)[step], stored);
            if (op === "replace") (holder as Record<string, unknown>)[last] = value;
        }
        return stored;
    }

    private keep(prefix: string, object: StoredObject, query: URLSearchParams): StoredObject {
        const stored = this.stamp(object);
        if (isObject(stored["spec"]) && stored.kind === "Deployment") {
            stored["spec"] = { revisionHistoryLimit: 10, ...stored["spec"] };
        }
        if (query.get("dryRun") === "All") return stored;
        this.objects.set(prefix + stored.metadata.name, stored);
        this.onWrite(stored);
        return stored;
    }
}
