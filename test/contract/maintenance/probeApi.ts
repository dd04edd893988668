import { createServer } from "node:https";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { SliceApi } from "./sliceApi";
import type { TestCa } from "../../fakes/testCertificates";

/** An API server that can create, read, patch, watch and delete ConfigMaps. */
export interface ProbeApi {
    readonly port: number;
    readonly url: string;
    readonly state: ApiState;
    close(): Promise<void>;
}

interface ConfigMap {
    metadata: { name: string; resourceVersion: string };
    data: Record<string, string>;
}

/** The server's state and behaviour, which tests can change while it runs. */
export class ApiState {
    readonly objects = new Map<string, ConfigMap>();
    readonly watches = new Set<ServerResponse>();
    /** The objects of other resources, such as `ingresses`. Listing any other resource is forbidden. */
    lists: Record<string, { metadata?: { namespace?: string; labels?: Record<string, string> } }[]> = {};
    /** Forbidden until it has a slice. */
    slices = new SliceApi();
    patches = 0;
    /** The name of the object that each numbered write went to. */
    readonly written = new Map<number, string>();
    /** How many objects can be created. */
    quota = Infinity;
    /** Whether watches get events for patches. */
    sendsEvents = true;
    /** If set, every read and write fails with this HTTP status. */
    failing: number | undefined;
    /** Called after each read and write, with their number so far. */
    onResponse: (count: number) => void = () => undefined;
    answered = 0;
    private version = 1;
    private oldest = 0;
    private saved: readonly ConfigMap[] = [];

    /** Saves the current state for `restore`. */
    backUp(): void {
        this.saved = structuredClone([...this.objects.values()]);
    }

    /** Like an etcd restore with bumped revisions: old objects return, watches close, and versions only increase. */
    restore(): void {
        this.saved.forEach((object) => this.objects.set(object.metadata.name, structuredClone(object)));
        this.compact();
    }

    /** Closes every watch and compacts the history, so that the next watch must relist. */
    compact(): void {
        this.version += 1;
        this.oldest = this.version;
        this.watches.forEach((response) => response.destroy());
    }

    make(object: ConfigMap): ConfigMap {
        const created = { metadata: { ...object.metadata, resourceVersion: String(this.version) }, data: {} };
        this.objects.set(created.metadata.name, created);
        return created;
    }

    patch(object: ConfigMap, change: Pick<ConfigMap, "data">): void {
        this.version += 1;
        this.patches += 1;
        this.written.set(Number(change.data["sequence"]), object.metadata.name);
        Object.assign(object.data, change.data);
        object.metadata.resourceVersion = String(this.version);
        if (this.sendsEvents) this.watches.forEach((response) => sendEvent(response, "MODIFIED", object));
    }

    watch(from: string | null, response: ServerResponse): void {
        response.writeHead(200, { "content-type": "application/json" }).flushHeaders();
        if (from !== null && Number(from) < this.oldest) {
            sendEvent(response, "ERROR", { kind: "Status", code: 410, reason: "Expired" });
            response.end();
            return;
        }
        if (from === null) this.objects.forEach((object) => sendEvent(response, "ADDED", object));
        this.watches.add(response);
        response.on("close", () => this.watches.delete(response));
    }
}

function sendEvent(response: ServerResponse, type: string, object: unknown): void {
    response.write(`${JSON.stringify({ type, object })}\n`);
}

function serve(state: ApiState, request: IncomingMessage, response: ServerResponse, body: string): void {
    const url = new URL(request.url ?? "", "https://localhost");
    const name = url.pathname.split("/")[6];
    const respond = (status: number, object: unknown) => void response.writeHead(status).end(JSON.stringify(object));
    if (url.pathname === "/readyz") return void response.end("ok");
    if (url.pathname.endsWith("/endpointslices")) return state.slices.serve(url, response);
    if (url.pathname.includes("/services/"))
        return respond(
            200,
            state.lists.services.find(({ metadata }) => metadata.name === name),
        );
    if (!url.pathname.includes("/configmaps")) {
        const [, namespace, resource] = /(?:namespaces\/([^/]+)\/)?([^/]+)$/.exec(url.pathname);
        const [label, value] = url.searchParams.get("labelSelector")?.split("=") ?? [];
        const items = state.lists[resource]
            ?.filter(({ metadata }) => namespace === undefined || metadata.namespace === namespace)
            .filter(({ metadata }) => label === undefined || metadata.labels[label] === value);
        return respond(items ? 200 : 403, { items });
    }
    if (request.method === "POST" && state.objects.size >= state.quota)
        return respond(403, { message: "exceeded quota" });
    if (request.method === "POST") return respond(201, state.make(JSON.parse(body) as ConfigMap));
    if (name === undefined) return state.watch(url.searchParams.get("resourceVersion"), response);
    if (request.method === "DELETE") return respond(state.objects.delete(name) ? 200 : 404, {});
    const object = state.objects.get(name);
    if (object === undefined) return respond(404, { message: `configmaps "${name}" not found` });
    if (state.failing !== undefined) return respond(state.failing, { message: "etcdserver: leader changed" });
    if (request.method === "PATCH") state.patch(object, JSON.parse(body) as ConfigMap);
    respond(200, object);
    state.onResponse((state.answered += 1));
}

/** Starts the API server with a certificate from this CA. */
export async function startProbeApi(ca: TestCa): Promise<ProbeApi> {
    const state = new ApiState();
    const credentials = ca.issue("127.0.0.1", new Date(Date.now() + 3600_000));
    const server = createServer({ ...credentials, keepAliveTimeout: 90_000 }, (request, response) => {
        const chunks: Buffer[] = [];
        request.on("data", (chunk: Buffer) => chunks.push(chunk));
        request.on("end", () => serve(state, request, response, Buffer.concat(chunks).toString("utf8")));
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address() as AddressInfo;
    return {
        port,
        url: `https://127.0.0.1:${port}`,
        state,
        close: () =>
            new Promise<void>((resolve) => {
                server.close(() => resolve());
                server.closeAllConnections();
            }),
    };
}
