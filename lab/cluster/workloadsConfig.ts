import type { ClusterConfigInput } from "../../model/clusterConfig";
import type { WorkloadsConfigInput } from "../../model/workloadsConfig";
import { imageReference } from "../artifacts/imageCatalogue";
import type { Profile } from "../profiles";
import { labNetwork } from "../topology";
import { stackName } from "./pulumi";
import { labCaPath, TLS_SECRET } from "./tls";

/** The name under which the lab's ingress serves the reference application. */
export const applicationHost = "web.lab.test";

/** How a client reaches the applications. */
export type Scheme = "http" | "https";

/** Returns the name of a pod of the application that the Host header selects. */
export function applicationUrl(scheme: Scheme): string {
    return `${scheme}://${labNetwork.virtualAddress}/hostname`;
}

/** The options with which a run of `quorate` measures an application, at `rate` requests a second. */
export function probeOptions(rate: number, host: string = applicationHost, scheme: Scheme = "http"): string[] {
    const trust = scheme === "https" ? ["--probe-ca-file", labCaPath()] : [];
    return [
        "--probe-ingress",
        applicationUrl(scheme),
        "--probe-ingress-host",
        host,
        "--probe-rate",
        String(rate),
        ...trust,
    ];
}

/**
 * The value of `quorate:workloads` for the lab: Skipper on the control planes, and a web application whose `/hostname`
 * returns the pod's name.
 */
export function labWorkloadsConfig(
    { endpoint }: Pick<ClusterConfigInput, "endpoint">,
    { maxUnavailable }: Pick<Profile, "maxUnavailable"> = {},
): WorkloadsConfigInput {
    const [http, https] = endpoint.ingress ?? [];
    const ports = {
        ...(http?.targetPort && { port: http.targetPort }),
        ...(https?.targetPort && { tlsPort: https.targetPort }),
    };
    return {
        cluster: stackName(),
        ingress: { controller: "skipper", image: imageReference("skipper"), ...ports },
        applications: [
            {
                name: "web",
                image: imageReference("agnhost"),
                args: ["netexec", "--http-port=8080"],
                port: 8080,
                readinessPath: "/healthz",
                replicas: 5,
                ...(maxUnavailable !== undefined && { maxUnavailable }),
                resources: { requests: { cpu: "20m", memory: "16Mi" }, limits: { memory: "128Mi" } },
                user: 65534,
                host: applicationHost,
                ...(https && { tlsSecret: TLS_SECRET }),
            },
        ],
    };
}
