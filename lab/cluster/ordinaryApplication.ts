import { imageReference } from "../artifacts/imageCatalogue";
import { recipeHash } from "../settings";
import { untilSucceeds } from "../wait";
import { isApplied, recordApplied } from "./applied";
import { applyObjects, kubectl } from "./kubectl";
import { ensureCertificate, TLS_SECRET, tlsSecret } from "./tls";

/** A Deployment that is served through the VIP. */
export interface Application {
    readonly namespace: string;
    /** The name of its Deployment. */
    readonly name: string;
    /** The Host header that selects it. */
    readonly host: string;
}

/** Runs on every lab, next to `web`. */
export const ORDINARY: Application = { namespace: "ordinary", name: "ordinary", host: "ordinary.lab.test" };

/** Where the workers serve it in a lab without an ingress controller. */
export const ORDINARY_NODE_PORT = 30081;

const PORT = 8080;

interface Variation {
    readonly replicas?: number;
    /** Replaces the Ingress. */
    readonly nodePort?: number | undefined;
    /** Whether the Ingress names {@link TLS_SECRET}, which must then be in its namespace. */
    readonly tls?: boolean;
    /** Fields that replace those of the container, which listens on port 8080. */
    readonly container?: object;
}

/** An application as most Helm charts install one: with a readiness probe, but no preStop hook, PDB or topology spread. */
export function ordinaryObjects({ namespace, name, host }: Application, variation: Variation = {}): object[] {
    const { replicas = 5, nodePort, tls } = variation;
    const metadata = { name, namespace };
    const labels = { app: name };
    const container = {
        name,
        image: imageReference("agnhost"),
        args: ["netexec", `--http-port=${PORT}`],
        ports: [{ name: "http", containerPort: PORT }],
        readinessProbe: { httpGet: { path: "/healthz", port: "http" }, periodSeconds: 2, timeoutSeconds: 5 },
        resources: { requests: { cpu: "20m", memory: "16Mi" }, limits: { memory: "128Mi" } },
        ...variation.container,
    };
    const template = { metadata: { labels }, spec: { containers: [container] } };
    const ports = [{ name: "http", port: 80, targetPort: "http", nodePort }];
    const paths = [{ path: "/", pathType: "Prefix", backend: { service: { name, port: { name: "http" } } } }];
    const ingress = {
        apiVersion: "networking.k8s.io/v1",
        kind: "Ingress",
        metadata,
        spec: { rules: [{ host, http: { paths } }], ...(tls && { tls: [{ hosts: [host], secretName: TLS_SECRET }] }) },
    };
    return [
        { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
        {
            apiVersion: "apps/v1",
            kind: "Deployment",
            metadata,
            spec: { replicas, selector: { matchLabels: labels }, template },
        },
        {
            apiVersion: "v1",
            kind: "Service",
            metadata,
            spec: {
                type: nodePort ? "NodePort" : "ClusterIP",
                ...(nodePort && { ipFamilyPolicy: "PreferDualStack" }),
                selector: labels,
                ports,
            },
        },
        ...(nodePort ? [] : [ingress]),
    ];
}

/** Installs {@link ORDINARY} and the certificates of the Ingresses, and waits for its pods. Idempotent. */
export async function installOrdinary({ hasIngress }: { readonly hasIngress: boolean }): Promise<void> {
    const certificate = await ensureCertificate();
    const secrets = [ORDINARY.namespace, "default"].map((namespace) => tlsSecret(namespace, certificate));
    const objects = hasIngress
        ? [...ordinaryObjects(ORDINARY, { tls: true }), ...secrets]
        : ordinaryObjects(ORDINARY, { nodePort: ORDINARY_NODE_PORT });
    const hash = recipeHash(objects);
    if (await isApplied("ordinary", hash)) return;
    await applyObjects(objects);
    const status = ["--namespace", ORDINARY.namespace, "rollout", "status", `deployment/${ORDINARY.name}`];
    await untilSucceeds("the ordinary application's pods", 300_000, () => kubectl([...status, "--timeout=60s"]));
    await recordApplied("ordinary", hash);
}
