import assert from "node:assert/strict";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import type { ClusterLab } from "../clusterLab";
import { applyObjects, kubectlOk } from "./pods";

/** What each filler pod requests, in millicores. */
const SIZE = 200;
/** Stays free on each worker, for another CoreDNS pod, which would otherwise preempt one. So a full worker has less than 300 free. */
const RESERVE = 100;
const LABELS = { app: "filler" };

/** The items of a `kubectl get`. */
export async function listed(lab: ClusterLab, ...args: readonly string[]) {
    return JSON.parse(await kubectlOk(lab, "get", ...args, "-o", "json")).items;
}

const millicores = (cpu = "0") => (cpu.endsWith("m") ? parseInt(cpu) : Number(cpu) * 1000);

async function freeCpu(lab: ClusterLab, workers: readonly string[]): Promise<number[]> {
    const [nodes, pods] = [await listed(lab, "nodes"), await listed(lab, "pods", "-A")];
    return workers.map((name) =>
        pods
            .filter(({ spec, status }) => spec.nodeName === name && !["Succeeded", "Failed"].includes(status.phase))
            .flatMap(({ spec }) => spec.containers)
            .reduce(
                (free, { resources }) => free - millicores(resources.requests?.cpu),
                millicores(nodes.find(({ metadata }) => metadata.name === name).status.allocatable.cpu),
            ),
    );
}

/** Waits until the Deployment `filler` has all its replicas. */
export async function fillerReady(lab: ClusterLab): Promise<void> {
    await kubectlOk(lab, "rollout", "status", "deployment/filler", "--timeout=180s");
}

function placeholder(nodeName: string) {
    const resources = { requests: { cpu: `${RESERVE}m` } };
    const containers = [{ name: "idle", image: imageReference("agnhost"), args: ["pause"], resources }];
    const metadata = { name: `placeholder-${nodeName}`, labels: { app: "placeholder" } };
    return {
        apiVersion: "v1",
        kind: "Pod",
        metadata,
        spec: { nodeName, terminationGracePeriodSeconds: 1, containers },
    };
}

/** Starts the Deployment `filler`, with a PodDisruptionBudget, until no worker has capacity for another of its pods. */
export async function fillWorkers(lab: ClusterLab, workers: readonly string[]): Promise<void> {
    await applyObjects(lab, workers.map(placeholder));
    const replicas = (await freeCpu(lab, workers)).reduce((sum, free) => sum + Math.floor(free / SIZE), 0);
    const [metadata, selector] = [{ name: "filler" }, { matchLabels: LABELS }];
    const resources = { requests: { cpu: `${SIZE}m` } };
    const containers = [{ name: "idle", image: imageReference("agnhost"), args: ["pause"], resources }];
    const template = { metadata: { labels: LABELS }, spec: { terminationGracePeriodSeconds: 1, containers } };
    await applyObjects(lab, [
        { apiVersion: "apps/v1", kind: "Deployment", metadata, spec: { replicas, selector, template } },
        { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata, spec: { maxUnavailable: 2, selector } },
    ]);
    await fillerReady(lab);
    for (const free of await freeCpu(lab, workers)) assert.ok(free < SIZE, `${free}m are free`);
    await kubectlOk(lab, "delete", "pods", "--selector=app=placeholder");
}

/** Frees capacity for drains on all workers except this one. */
export async function keepFull(lab: ClusterLab, worker: string): Promise<void> {
    const there = ["--selector", "app=filler", "--field-selector", `spec.nodeName=${worker}`];
    await kubectlOk(lab, "annotate", "pods", ...there, "controller.kubernetes.io/pod-deletion-cost=1");
    const { length } = await listed(lab, "pods", ...there);
    const others = await listed(
        lab,
        "pods",
        "--selector",
        "app=filler",
        "--field-selector",
        `spec.nodeName!=${worker}`,
    );
    await kubectlOk(lab, "scale", "deployment/filler", `--replicas=${length}`);
    await kubectlOk(
        lab,
        "wait",
        "--for=delete",
        ...others.map(({ metadata }) => `pod/${metadata.name}`),
        "--timeout=60s",
    );
}
