import type { HaIngressArgs } from "../components/workload/haIngress";
import { CONNECTION_AGE_SECONDS } from "../model/connectionAge";
import type { Duration } from "../model/duration";
import type { ClusterInventory } from "../model/inventory";
import type { SkipperConfig } from "../model/workloadsConfig";
import { terminatesTls } from "./onCluster";
import { DISABLED_FILTERS, SKIPPER_ADMISSION } from "./skipperFilters";

const LISTEN_PORT = 9999;
const TLS_PORT = 9443;
/** Serves every route with its filter arguments, such as an Authorization header, and has no authentication. */
const SUPPORT_LISTENER = "127.0.0.1:9911";
const TLS_ARGS = ["-kubernetes-enable-tls", `-address=:${TLS_PORT}`, `-insecure-address=:${LISTEN_PORT}`];
/** Skipper needs no root, because its ports are above 1023. */
const NOBODY = 65534;

/**
 * The arguments of `HaIngress` for Skipper. Skipper can be restarted without dropping requests: after SIGTERM it fails
 * its health check but keeps serving for a set time, and at startup it listens only once it has loaded its routes and
 * its status checks pass.
 * @param balancerNotices how long the load balancers take to detect a failing check
 */
export function skipperArgs(
    config: SkipperConfig,
    className: string,
    inventory: ClusterInventory,
    balancerNotices: Duration | undefined,
): HaIngressArgs {
    const { image, port, tlsPort, drain, limitConnectionAge, proxyProtocolFrom = [] } = config;
    const { network } = inventory;
    const hasTls = terminatesTls(config, inventory);
    const hasProxyProtocol = proxyProtocolFrom.length > 0;
    // The load balancers cannot add these headers to an encrypted request.
    const forwarded = [...(hasTls ? ["X-Forwarded-Proto=auto"] : []), ...(hasProxyProtocol ? ["X-Forwarded-For"] : [])];
    return {
        image,
        command: ["/usr/bin/skipper"],
        args: [
            "-kubernetes",
            "-kubernetes-in-cluster",
            `-kubernetes-ingress-class=^${className}$`,
            "-enable-kubernetes-endpointslices",
            "-kubernetes-https-redirect=false",
            "-proxy-preserve-host",
            ...(hasTls ? TLS_ARGS : [`-address=:${LISTEN_PORT}`]),
            ...(hasTls && limitConnectionAge ? [`-keepalive-server=${CONNECTION_AGE_SECONDS}s`] : []),
            ...(forwarded.length > 0 ? [`-forwarded-headers=${forwarded.join(",")}`] : []),
            ...(hasProxyProtocol
                ? ["-enable-proxy-protocol", `-proxy-allow-cidrs=${proxyProtocolFrom.join(",")}`]
                : []),
            `-support-listener=${SUPPORT_LISTENER}`,
            "-source-poll-timeout=1000",
            // A pod on a node that lost power stays an endpoint for another 50 s. Requests without a body are then
            // retried elsewhere, and the algorithm avoids pods with requests in flight. The timeout allows for one lost
            // packet, which TCP resends after 1 s.
            "-timeout-backend=1500ms",
            "-kubernetes-default-lb-algorithm=powerOfRandomNChoices",
            // A retry may pick another lost pod, so a pod that failed most requests gets as little as a tenth of its
            // share. A period without a finished request clears that state, so the period is longer than the connect
            // timeout.
            "-passive-health-check=period=2s,min-requests=0,min-drop-probability=0.5,max-drop-probability=0.9",
            "-wait-first-route-load",
            // At least one CoreDNS pod is on another node, so this checks DNS, kube-proxy and the pod network.
            `-status-checks=http://kube-dns.kube-system.svc.${network.domain}:9153/metrics`,
            `-wait-for-healthcheck-interval=${drain}`,
            "-access-log-disabled",
            `-disabled-filters=${DISABLED_FILTERS.join(",")}`,
            "-lua-sources=none",
            // No Ingress may use an ExternalName Service as its backend.
            "-enable-kubernetes-external-names=false",
            "-kubernetes-only-allowed-external-names",
            "-experimental-upgrade",
        ],
        ports: [
            { name: "http", containerPort: LISTEN_PORT, hostPort: port },
            ...(hasTls ? [{ name: "https", containerPort: TLS_PORT, hostPort: tlsPort }] : []),
        ],
        health: { port: LISTEN_PORT, path: "/kube-system/healthz" },
        resources: {
            qos: "burstable",
            requests: { cpu: "100m", memory: "64Mi" },
            limits: { memory: "512Mi" },
        },
        security: { user: NOBODY, readOnlyRoot: true },
        rules: [
            // Skipper polls these once a second (dataclients/kubernetes/clusterclient.go), and watches nothing.
            { apiGroups: ["networking.k8s.io"], resources: ["ingresses"], verbs: ["list"] },
            { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: ["list"] },
            { apiGroups: [""], resources: ["services", ...(hasTls ? ["secrets"] : [])], verbs: ["list"] },
        ],
        ingressClass: { name: className, controller: "zalando.org/skipper", default: true },
        admission: SKIPPER_ADMISSION,
        drain,
        minReady: drain,
        ...(balancerNotices && { balancerNotices }),
    };
}
