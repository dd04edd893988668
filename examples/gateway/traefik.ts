import type * as pulumi from "@pulumi/pulumi";
import { HaIngress } from "quorate/components";

const IMAGE = "docker.io/library/traefik:v3.7";
const GATEWAY_API = "gateway.networking.k8s.io";
/** After SIGTERM, Traefik fails its health check and keeps serving for this long. */
const DRAIN = "10s";
/** CoreDNS has a pod on another node, so this request tests DNS, kube-proxy and the pod network. */
const CORE_DNS = "http://kube-dns.kube-system.svc:9153/metrics";

/** The ports in Traefik's pods. A Gateway's listeners must have the same. */
export const PORTS = { http: 8000, https: 8443 };
/** What the load balancers of a cluster from `quorate init` request. */
export const HEALTH_PATH = "/kube-system/healthz";

/** Traefik on every node that the load balancers forward to. It is ready once an HTTPRoute serves {@link HEALTH_PATH}. */
export function traefik(options: pulumi.ComponentResourceOptions): HaIngress {
    const entryPoints = Object.entries(PORTS).flatMap(([name, port]) => [
        `--entryPoints.${name}.address=:${port}`,
        `--entryPoints.${name}.transport.lifeCycle.requestAcceptGraceTimeout=${DRAIN}`,
        // The load balancers cannot ask an HTTPS client to reconnect before a reboot, so Traefik must.
        `--entryPoints.${name}.transport.keepAliveMaxTime=10s`,
    ]);
    const read = ["get", "list", "watch"];
    const routing = ["gatewayclasses", "gateways", "httproutes", "grpcroutes", "tlsroutes", "backendtlspolicies"];
    return new HaIngress(
        "traefik",
        {
            image: IMAGE,
            command: ["traefik"],
            args: [
                ...entryPoints,
                "--providers.kubernetesGateway",
                "--ping.manualRouting",
                "--global.checkNewVersion=false",
            ],
            // With load balancers on the control planes, the host ports are 8080 and 8444.
            ports: [
                { name: "http", containerPort: PORTS.http, hostPort: 80 },
                { name: "https", containerPort: PORTS.https, hostPort: 443 },
            ],
            health: { port: PORTS.http, path: HEALTH_PATH },
            gate: { image: IMAGE, command: ["sh", "-c", `until wget -qT2 -O/dev/null ${CORE_DNS}; do sleep 1; done`] },
            drain: DRAIN,
            resources: { qos: "burstable", requests: { cpu: "250m", memory: "128Mi" }, limits: { memory: "512Mi" } },
            security: { user: 65534, readOnlyRoot: true },
            rules: [
                { apiGroups: [""], resources: ["namespaces", "services", "secrets", "configmaps"], verbs: read },
                { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: read },
                { apiGroups: [GATEWAY_API], resources: [...routing, "referencegrants"], verbs: read },
                { apiGroups: [GATEWAY_API], resources: routing.map((kind) => `${kind}/status`), verbs: ["update"] },
            ],
            ingressClass: { name: "traefik", controller: "traefik.io/ingress-controller" },
        },
        options,
    );
}
