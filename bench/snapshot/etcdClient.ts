import https from "node:https";
import { LabError } from "../../lab/errors";

export interface Credentials {
    readonly ca: string;
    readonly cert: string;
    readonly key: string;
}

/** A JSON client for an etcd member, with keep-alive connections so that only the requests are measured. */
export class EtcdClient {
    private readonly agent: https.Agent;

    constructor(
        private readonly url: string,
        credentials: Credentials,
    ) {
        this.agent = new https.Agent({ ...credentials, keepAlive: true });
    }

    async put(key: string, value: Buffer): Promise<void> {
        await this.call("kv/put", { key: base64(key), value: value.toString("base64") });
    }

    /** A linearizable read. */
    async get(key: string): Promise<void> {
        await this.call("kv/range", { key: base64(key) });
    }

    /** Bytes of the database's file. */
    async size(): Promise<number> {
        return Number((JSON.parse(await this.call("maintenance/status", {})) as { dbSize: string }).dbSize);
    }

    close(): void {
        this.agent.destroy();
    }

    private call(method: string, body: object): Promise<string> {
        return new Promise((resolve, reject) => {
            const options = { agent: this.agent, method: "POST" };
            const request = https.request(`${this.url}/v3/${method}`, options, (response) => {
                let text = "";
                response.setEncoding("utf8").on("data", (part: string) => (text += part));
                response.on("end", () =>
                    response.statusCode === 200 ? resolve(text) : reject(new LabError(`etcd: ${method}: ${text}`)),
                );
            });
            request.on("error", reject).end(JSON.stringify(body));
        });
    }
}

function base64(text: string): string {
    return Buffer.from(text).toString("base64");
}
