import { writeFileSync } from "node:fs";
import path from "node:path";
import type { Finished } from "../../../lab/process";
import { labNetwork } from "../../../lab/topology";
import type { ClusterLab } from "../clusterLab";

/** A port outside the cluster, to which the ingress controller must send nothing. */
export const OUTSIDE_PORT = 9999;
export const outside = `http://${labNetwork.gateway}:${OUTSIDE_PORT}`;

/** Skipper annotations that the author of an Ingress may try, by their effect. */
export const MALICIOUS_ANNOTATIONS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
    "serve the proxy's files": { "zalando.org/skipper-filter": 'static("/", "/etc")' },
    "run code in the proxy": {
        "zalando.org/skipper-filter":
            "lua(\"function request(ctx, params) ctx.serve({status_code=200, body='taken over'}) end\")",
    },
    "copy requests to an outside server": { "zalando.org/skipper-filter": `tee("${outside}")` },
    "send requests to an address inside": {
        "zalando.org/skipper-filter": 'setDynamicBackendUrl("http://127.0.0.1:9911")',
    },
    "authorize requests through an outside webhook": {
        "zalando.org/skipper-filter": `webhook("${outside}")`,
    },
    "define its own routes": {
        "zalando.org/skipper-routes": 'all: * -> static("/", "/etc") -> <shunt>',
    },
};

/** Creates an Ingress for the reference application with these annotations. Its name also determines its host name. */
export function apply(lab: ClusterLab, name: string, annotations: Readonly<Record<string, string>>): Promise<Finished> {
    const file = path.join(lab.state, `${name}.json`);
    const backend = { service: { name: "web", port: { name: "http" } } };
    const rules = [{ host: hostOf(name), http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }];
    const metadata = { name, namespace: "default", annotations };
    writeFileSync(
        file,
        JSON.stringify({ apiVersion: "networking.k8s.io/v1", kind: "Ingress", metadata, spec: { rules } }),
    );
    return lab.program("kubectl", "apply", "-f", file);
}

/** The response to a request for a path of that Ingress: the status, then the body. */
export async function request(lab: ClusterLab, name: string, pathname: string): Promise<string> {
    const url = `http://${labNetwork.virtualAddress}${pathname}`;
    const shown = ["-sS", "--max-time", "5", "-w", "\\n%{http_code}", "-H", `Host: ${hostOf(name)}`];
    const { stdout, stderr } = await lab.inNamespace(["curl", ...shown, url]);
    const lines = (stderr + stdout).split("\n");
    return [lines.at(-1), ...lines.slice(0, -1)].join("\n");
}

function hostOf(name: string): string {
    return `${name}.lab.test`;
}
