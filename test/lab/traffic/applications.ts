import { readFile } from "node:fs/promises";
import path from "node:path";
import { ensureArtifact } from "../../../lab/artifacts/artifact";
import { ensureImageArchive } from "../../../lab/artifacts/imageArchive";
import { ensureProgramLayer, ensureSkeletonLayer } from "../../../lab/artifacts/imageLayers";
import { ordinaryObjects } from "../../../lab/cluster/ordinaryApplication";
import { ensureCertificate, tlsSecret } from "../../../lab/cluster/tls";
import { Progress } from "../../../lab/progress";
import { applyObjects, kubectlOk } from "../cluster/pods";
import type { ClusterLab } from "../clusterLab";

export const TRAFFIC = "traffic";
const IMAGE = { name: TRAFFIC, reference: "lab.test/traffic:1", programs: {}, entrypoint: ["/traffic"] };
const LOG = "/var/log/traffic";

/** The host name of each application. None has a PDB, and all exit at SIGTERM. */
export const APPLICATIONS = {
    /** A Deployment without a hook. */
    plain: "plain.lab.test",
    /** A DaemonSet. */
    daemon: "daemon.lab.test",
    /** A Deployment whose preStop hook fails, because the image has no shell. */
    hook: "hook.lab.test",
};

/** The archive of the image with main.go. */
export async function ensureTrafficImage(): Promise<string> {
    const sources = { "main.go": await readFile(path.join(__dirname, "main.go"), "utf8") };
    const artifact = { name: TRAFFIC, version: "1", programs: [TRAFFIC], build: { packages: ["lab"], sources } };
    const binary = path.join(await ensureArtifact(artifact, new Progress()), TRAFFIC);
    return ensureImageArchive(IMAGE, [
        await ensureSkeletonLayer(),
        await ensureProgramLayer(TRAFFIC, { "/traffic": binary }),
    ]);
}

/** Installs the applications with their Ingresses, and waits for their pods. */
export async function installApplications(lab: ClusterLab, workers: readonly string[], archive: string): Promise<void> {
    await Promise.all(workers.map((host) => lab.importImage(host, archive)));
    const objects = (name, container = {}) =>
        ordinaryObjects(
            { namespace: TRAFFIC, name, host: APPLICATIONS[name] },
            { replicas: 3, tls: true, container: { image: IMAGE.reference, args: ["serve"], ...container } },
        );
    const [namespace, ...plain] = objects("plain");
    const [, daemon, ...daemonRoute] = objects("daemon");
    const [, ...hook] = objects("hook", { lifecycle: { preStop: { exec: { command: ["sh", "-c", "sleep 10"] } } } });
    namespace.metadata.labels = { "pod-security.kubernetes.io/enforce": "privileged" };
    const daemonSet = { ...daemon, kind: "DaemonSet", spec: { ...daemon.spec, replicas: undefined } };
    const secret = tlsSecret(TRAFFIC, await ensureCertificate());
    await applyObjects(lab, [namespace, secret, ...plain, daemonSet, ...daemonRoute, ...hook]);
    await kubectlOk(lab, "-n", TRAFFIC, "rollout", "status", "deployments,daemonsets", "--timeout=180s");
}

/** Attempts of one kind, and the lines of those that failed. */
export interface Attempts {
    readonly sent: number;
    readonly failed: readonly string[];
}

/** Starts two pods that query cluster DNS and POST to a ClusterIP. @returns a function that stops them, and reads their results */
export async function startClients(
    lab: ClusterLab,
    workers: readonly string[],
): Promise<() => Promise<Record<string, Attempts>>> {
    const labels = { app: "client" };
    const container = {
        name: "client",
        image: IMAGE.reference,
        args: ["client", "$(PLAIN_SERVICE_HOST)", `${LOG}/attempts`],
        resources: { requests: { cpu: "50m" } },
        volumeMounts: [{ name: "log", mountPath: LOG }],
    };
    const volumes = [{ name: "log", hostPath: { path: LOG, type: "DirectoryOrCreate" } }];
    const template = { metadata: { labels }, spec: { containers: [container], volumes } };
    const spec = { replicas: 2, selector: { matchLabels: labels }, template };
    await Promise.all(workers.map((host) => lab.on(host, `rm -rf ${LOG}`)));
    await applyObjects(lab, [
        { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "client", namespace: TRAFFIC }, spec },
    ]);
    await kubectlOk(lab, "-n", TRAFFIC, "rollout", "status", "deployment/client", "--timeout=120s");
    return async () => {
        await kubectlOk(lab, "-n", TRAFFIC, "delete", "deployment/client");
        const read = (host) => lab.on(host, `sed 's/$/ on ${host}/' ${LOG}/attempts 2>/dev/null || true`);
        const lines = (await Promise.all(workers.map(read))).join("\n").split("\n");
        const attempts = (kind) => {
            const all = lines.filter((line) => line.startsWith(`${kind} `));
            return { sent: all.length, failed: all.filter((line) => line.split(" ")[2] !== "ok") };
        };
        return Object.fromEntries(["dns", "dns-one-socket", "new", "keep-alive"].map((kind) => [kind, attempts(kind)]));
    };
}
