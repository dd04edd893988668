import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { applyObjects as applyWith } from "../../../lab/cluster/kubectl";
import type { ClusterLab } from "../clusterLab";

/** An idle pod on one node. */
export interface IdlePod {
    readonly name: string;
    readonly node: string;
    /** Default: `default`. */
    readonly namespace?: string;
    /** The pod object remains after its process has exited, until the finalizer is removed. */
    readonly finalizer?: string;
    /** Its process takes 20 s to exit, which is its grace period. */
    readonly slow?: true;
}

const LABEL = { "quorate.test/idle": "true" };

/** The label of all idle pods, for `kubectl` selectors and PDBs. */
export const IDLE = "quorate.test/idle=true";

/** Starts idle pods, control planes included, and waits until they are ready. */
export async function startIdle(lab: ClusterLab, pods: readonly IdlePod[]): Promise<void> {
    await applyObjects(lab, pods.map(manifest));
    const all = ["pod", "--selector", IDLE, "--all-namespaces"];
    await kubectlOk(lab, "wait", "--for=condition=Ready", ...all, "--timeout=120s");
}

/** Starts a Deployment of idle pods that each request this much memory, and waits until they are ready. */
export async function startBulky(lab: ClusterLab, replicas: number, bytes: number): Promise<void> {
    const file = path.join(lab.state, "bulky.json");
    const resources = { requests: { memory: String(bytes) } };
    const containers = [{ ...CONTAINER, resources }];
    const template = { metadata: { labels: LABEL }, spec: { terminationGracePeriodSeconds: 1, containers } };
    const spec = { replicas, selector: { matchLabels: LABEL }, template };
    const metadata = { name: "bulky", namespace: "default", labels: LABEL };
    writeFileSync(file, JSON.stringify({ apiVersion: "apps/v1", kind: "Deployment", metadata, spec }));
    await kubectlOk(lab, "apply", "-f", file);
    await kubectlOk(lab, "rollout", "status", "deployment/bulky", "--timeout=120s");
}

/** Force-deletes all idle pods and their PDBs. */
export async function removeIdle(lab: ClusterLab): Promise<void> {
    await kubectlOk(lab, "delete", "pdb", "--selector", IDLE);
    await kubectlOk(lab, "delete", "deployments", "--selector", IDLE, "--cascade=foreground", "--timeout=60s");
    const names = await kubectlOk(lab, "get", "pods", "--selector", IDLE, "-o", "name");
    const free = ["--type=merge", "--patch", JSON.stringify({ metadata: { finalizers: null } })];
    for (const name of names.split("\n").filter(Boolean)) await kubectlOk(lab, "patch", name, ...free);
    await kubectlOk(lab, "delete", "pods", "--selector", IDLE, "--force", "--grace-period=0", "--timeout=60s");
}

/** Writes a PDB that allows no eviction of an idle pod, as a file for `kubectl apply`. */
export function blockingBudget(lab: ClusterLab, minAvailable: number): string {
    const file = path.join(lab.state, "budget.json");
    const metadata = { name: "idle", namespace: "default", labels: LABEL };
    const spec = { minAvailable, selector: { matchLabels: LABEL } };
    writeFileSync(file, JSON.stringify({ apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata, spec }));
    return file;
}

/** Runs `kubectl` and returns its output. There is no request timeout, because `kubectl wait` may take long. */
export async function kubectlOk(lab: ClusterLab, ...args: readonly string[]): Promise<string> {
    const { status, stdout, stderr } = await lab.program("kubectl", ...args);
    assert.equal(status, 0, `kubectl ${args.join(" ")}: ${stderr}`);
    return stdout;
}

/** Cleans up a lab that outlives the suite. A suite's own lab is gone by then, because its `after` hook comes first. */
export function removeNamespaceAfter(lab: ClusterLab, namespace: string): void {
    if (lab.isExisting)
        after(() => kubectlOk(lab, "delete", "namespace", namespace, "--ignore-not-found", "--timeout=180s"));
}

const SLOW_SECONDS = 20;
const CONTAINER = { name: "idle", image: imageReference("agnhost"), args: ["pause"] };

function manifest({ name, node, namespace = "default", finalizer, slow }: IdlePod) {
    const lifecycle = slow ? { lifecycle: { preStop: { sleep: { seconds: SLOW_SECONDS } } } } : {};
    return {
        apiVersion: "v1",
        kind: "Pod",
        metadata: {
            name,
            namespace,
            labels: LABEL,
            annotations: { "cluster-autoscaler.kubernetes.io/safe-to-evict": "true" },
            ...(finalizer === undefined ? {} : { finalizers: [finalizer] }),
        },
        spec: {
            nodeSelector: { "kubernetes.io/hostname": node },
            tolerations: [{ key: "node-role.kubernetes.io/control-plane", operator: "Exists" }],
            terminationGracePeriodSeconds: slow ? SLOW_SECONDS : 1,
            containers: [{ ...CONTAINER, ...lifecycle }],
        },
    };
}

/** Applies objects in a test's lab, without retries. @throws Error with kubectl's message */
export function applyObjects(lab: ClusterLab, items: readonly object[]): Promise<void> {
    return applyWith(items, async (args, options) => {
        const { status, stdout, stderr } = await lab.inNamespace(
            ["env", ...lab.assignments(), "kubectl", ...args],
            options,
        );
        if (status !== 0) throw new Error(stderr);
        return stdout;
    });
}
