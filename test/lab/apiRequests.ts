import { readFileSync } from "node:fs";
import * as https from "node:https";
import { parse } from "yaml";

interface Kubeconfig {
    clusters: { cluster: { server: string; "certificate-authority-data": string } }[];
    users: { user: { "client-certificate-data": string; "client-key-data": string } }[];
}

/** The result of a request. */
export interface Outcome {
    readonly ok: boolean;
    /** The HTTP status, or the error if there was no response. */
    readonly detail: string;
}

/** Sends one request, without retries. @param body an object, or the patch for PATCH */
export type SendRequest = (method: "GET" | "POST" | "PATCH", path: string, body?: object) => Promise<Outcome>;

/** Sends requests directly to the endpoint of a kubeconfig, without quorate's API client. */
export function apiRequests(
    kubeconfigFile: string,
    options: Pick<https.RequestOptions, "agent" | "timeout">,
): SendRequest {
    const { clusters, users } = parse(readFileSync(kubeconfigFile, "utf8")) as Kubeconfig;
    const decode = (text = "") => Buffer.from(text, "base64");
    const credentials = {
        ca: decode(clusters[0]?.cluster["certificate-authority-data"]),
        cert: decode(users[0]?.user["client-certificate-data"]),
        key: decode(users[0]?.user["client-key-data"]),
    };
    return (method, path, body) =>
        new Promise((resolve) => {
            const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
            const headers = body === undefined ? {} : { "Content-Type": type };
            const url = `${clusters[0]?.cluster.server}${path}`;
            const request = https.request(url, { ...credentials, ...options, method, headers });
            const fail = (error: Error) => resolve({ ok: false, detail: error.message });
            request.on("timeout", () => request.destroy(new Error("timed out"))).on("error", fail);
            request.on("response", (response) => {
                const { statusCode = 500 } = response;
                response.on("error", fail).on("end", () => resolve({ ok: statusCode < 300, detail: `${statusCode}` }));
                response.resume();
            });
            request.end(body && JSON.stringify(body));
        });
}
