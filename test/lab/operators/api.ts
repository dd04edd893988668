import { mkdtempSync, rmSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import os from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import { BackgroundProcess } from "../cluster/backgroundProcess";
import type { ClusterLab } from "../clusterLab";

/** Any Kubernetes object, with the fields that the test operators read. */
export interface ApiObject {
    readonly apiVersion: string;
    readonly kind: string;
    readonly metadata: {
        readonly name: string;
        readonly namespace?: string;
        readonly uid?: string;
        readonly deletionTimestamp?: string;
        readonly [key: string]: unknown;
    };
    readonly spec?: Readonly<Record<string, unknown>>;
    readonly status?: {
        readonly conditions?: readonly { type: string; status: string }[];
        readonly [key: string]: unknown;
    };
}

/** The lab's API, through `kubectl proxy` on a Unix socket, because the test is outside the lab's network namespace. */
export class Api {
    private readonly socketPath = path.join(mkdtempSync(path.join(os.tmpdir(), "quorate-api-")), "socket");
    private readonly proxy: BackgroundProcess;
    /** By URL: the body that was last applied, or "" after a deletion. */
    private readonly written = new Map<string, string>();

    private constructor(lab: ClusterLab) {
        this.proxy = new BackgroundProcess(lab.startProgram("kubectl", "proxy", `--unix-socket=${this.socketPath}`));
    }

    static async open(lab: ClusterLab): Promise<Api> {
        const api = new Api(lab);
        await api.proxy.untilOutput(/Starting to serve/);
        return api;
    }

    async list(url: string): Promise<ApiObject[]> {
        return (JSON.parse(await this.send("GET", url)) as { items: ApiObject[] }).items;
    }

    async apply(object: ApiObject): Promise<ApiObject> {
        const url = `${urlOf(object)}?fieldManager=test&force=true`;
        return JSON.parse(await this.send("PATCH", url, JSON.stringify(object))) as ApiObject;
    }

    async delete(object: ApiObject): Promise<void> {
        await this.send("DELETE", urlOf(object));
    }

    /** Applies or deletes an object that has no other writer, unless that would change nothing. */
    async ensure(object: ApiObject, exists = true): Promise<void> {
        const wanted = exists ? JSON.stringify(object) : "";
        if (this.written.get(urlOf(object)) === wanted) return;
        await (exists ? this.apply(object) : this.delete(object));
        this.written.set(urlOf(object), wanted);
    }

    async close(): Promise<void> {
        this.proxy.signal("SIGTERM");
        await this.proxy.ended;
        rmSync(path.dirname(this.socketPath), { recursive: true });
    }

    private async send(method: string, url: string, body = ""): Promise<string> {
        const headers = body ? { "content-type": "application/apply-patch+yaml" } : {};
        const options = {
            socketPath: this.socketPath,
            method,
            path: url,
            headers,
            signal: AbortSignal.timeout(10_000),
        };
        const response = await new Promise<IncomingMessage>((resolve, reject) => {
            request(options, resolve).on("error", reject).end(body);
        });
        const [status, content] = [response.statusCode ?? 500, await text(response)];
        if (status < 300 || (method === "DELETE" && status === 404)) return content;
        throw new Error(`${method} ${url}: ${status} ${content}`);
    }
}

function urlOf({ apiVersion, kind, metadata: { namespace, name } }: ApiObject): string {
    const scope = namespace === undefined ? "" : `/namespaces/${namespace}`;
    return `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}${scope}/${kind.toLowerCase()}s/${name}`;
}
