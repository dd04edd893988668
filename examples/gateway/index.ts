// From an empty cluster to a website with HTTPS and volumes. See docs/guide/https.md.
import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { HaStatefulWorkload } from "quorate/components";
import { HEALTH_PATH, PORTS, traefik } from "./traefik";

const config = new pulumi.Config();
const domain = config.require("domain");
const host = `www.${domain}`;
const cluster = new pulumi.StackReference(config.require("cluster"));
const provider = new kubernetes.Provider("cluster", {
    kubeconfig: cluster.requireOutput("kubeconfig"),
    clusterIdentifier: cluster.requireOutput("inventory").apply(({ foundingId }) => foundingId),
});

interface Metadata {
    name: string;
    namespace?: pulumi.Input<string>;
}

const objectsOf = (apiVersion: string) => (kind: string, metadata: Metadata, spec: object) =>
    new kubernetes.apiextensions.CustomResource(metadata.name, { apiVersion, kind, metadata, spec }, { provider });
const certManager = objectsOf("cert-manager.io/v1");
const gatewayApi = objectsOf("gateway.networking.k8s.io/v1");

function newNamespace(name: string, options?: pulumi.CustomResourceOptions): pulumi.Output<string> {
    return new kubernetes.core.v1.Namespace(name, { metadata: { name } }, { provider, ...options }).metadata.name;
}

// A private CA for one domain, for ten years. A renewal keeps its key, so the certificates that it has issued stay valid.
certManager("ClusterIssuer", { name: "self-signed" }, { selfSigned: {} });
certManager(
    "Certificate",
    { name: "private-ca", namespace: "cert-manager" },
    {
        isCA: true,
        commonName: "Private CA",
        duration: "87600h",
        nameConstraints: { critical: true, permitted: { dnsDomains: [domain] } },
        privateKey: { rotationPolicy: "Never" },
        secretName: "private-ca",
        issuerRef: { kind: "ClusterIssuer", name: "self-signed" },
    },
);
certManager("ClusterIssuer", { name: "private-ca" }, { ca: { secretName: "private-ca" } });

// The Gateway, with a certificate that cert-manager issues and renews.
const gateway = { name: "public", namespace: newNamespace("gateway") };
const issuerRef = { kind: "ClusterIssuer", name: "private-ca" };
certManager("Certificate", gateway, { dnsNames: [host], secretName: "public-tls", issuerRef });
gatewayApi("GatewayClass", { name: "traefik" }, { controllerName: "traefik.io/gateway-controller" });
gatewayApi("Gateway", gateway, {
    gatewayClassName: "traefik",
    listeners: [
        { name: "http", protocol: "HTTP", port: PORTS.http },
        {
            name: "https",
            protocol: "HTTPS",
            port: PORTS.https,
            tls: { certificateRefs: [{ name: "public-tls" }] },
            allowedRoutes: { namespaces: { from: "All" } },
        },
    ],
});

// Plain HTTP only serves the health check, and redirects. As a route, the check fails until Traefik has loaded its routes.
gatewayApi(
    "HTTPRoute",
    { name: "http", namespace: gateway.namespace },
    {
        parentRefs: [{ ...gateway, sectionName: "http" }],
        rules: [
            {
                matches: [{ path: { type: "Exact", value: HEALTH_PATH } }],
                backendRefs: [{ group: "traefik.io", kind: "TraefikService", name: "ping@internal" }],
            },
            { filters: [{ type: "RequestRedirect", requestRedirect: { scheme: "https", port: 443 } }] },
        ],
    },
);
traefik({ provider });

// The website. Each replica has its own volume, which stays on its node, so the others serve while that node reboots.
// Deleting the namespace would delete the volumes, so Pulumi never does.
const namespace = newNamespace("site", { retainOnDelete: true });
const image = "docker.io/nginxinc/nginx-unprivileged:stable";
const pages = { name: "pages", mountPath: "/usr/share/nginx/html" };
const firstPage = `cd ${pages.mountPath} && { test -e index.html || echo "$HOSTNAME, since $(date)" >index.html; }`;
const site = new HaStatefulWorkload(
    "site",
    {
        namespace,
        image,
        replicas: 2,
        ports: [{ name: "http", containerPort: 8080 }],
        probes: { readiness: { path: "/" } },
        resources: { qos: "burstable", requests: { cpu: "100m", memory: "32Mi" }, limits: { memory: "128Mi" } },
        security: { user: 101 },
        spread: { nodes: "onePerNode" },
        volumes: [{ ...pages, size: "1Gi", storageClass: "local-path" }],
        pod: {
            initContainers: [{ name: "first-page", image, command: ["sh", "-c", firstPage], volumeMounts: [pages] }],
        },
    },
    { provider },
);
gatewayApi(
    "HTTPRoute",
    { name: "site", namespace },
    {
        parentRefs: [{ ...gateway, sectionName: "https" }],
        hostnames: [host],
        rules: [{ backendRefs: [{ name: site.serviceName, port: 8080 }] }],
    },
);
