import type { ClusterConfigInput } from "../../model/clusterConfig";
import type { WorkloadsConfigInput } from "../../model/workloadsConfig";
import { imageReference } from "../artifacts/imageCatalogue";
import type { Profile } from "../profiles";
import { labNetwork } from "../topology";
import { stackName } from "./pulumi";
import { TLS_SECRET } from "./tls";

/** The name under which the lab's ingress serves the reference application. */
export const applicationHost = "web.lab.test";

/** The options with which a run of `quorate` measures an application, at `rate` requests a second. */
export function probeOptions(rate: number, host: string = applicationHost): string[] {
    const url = `http://${labNetwork.virtualAddress}/hostname`;
    return ["--probe-ingress", url, "--probe-ingress-host", host, "--probe-rate", String(rate)];
}

/**
 * What stands on the lab's cluster, the value of `quorate:workloads`: Skipper as ingress on the control planes, and a web
 * application whose `/hostname` names the pod that answers.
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
