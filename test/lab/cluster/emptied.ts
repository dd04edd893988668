import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import type { ClusterLab } from "../clusterLab";
import { kubectlOk } from "./pods";
import { bootIds, assertNoLeftovers } from "./traces";

const FIRST_POD = ["get", "pod", "keeper-0", "-o", "jsonpath={.metadata.uid} {.spec.nodeName}"];

export function drainedPodCases(lab: ClusterLab): void {
    it("evicts a StatefulSet's pod, which keeps its name, and does not evict a pod again that returns to the node", async () => {
        const manifestFile = path.join(lab.state, "emptied.json");
        const write = (items: readonly object[]) =>
            writeFileSync(manifestFile, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
        try {
            write(statefulSetObjects());
            await kubectlOk(lab, "apply", "-f", manifestFile);
            await kubectlOk(lab, "rollout", "status", "statefulset/keeper", "--timeout=120s");
            const [uid = "", host = ""] = (await kubectlOk(lab, ...FIRST_POD)).split(" ");
            write([...statefulSetObjects(), pinnedPod(host)]);
            await kubectlOk(lab, "apply", "-f", manifestFile);
            await kubectlOk(lab, "rollout", "status", "deployment/homing", "--timeout=120s");
            const before = await bootIds(lab, [host]);
            const { status, stderr } = await lab.quorate("reboot", "--host", host, "--no-probe");
            assert.equal(status, 0, stderr);
            assert.notEqual((await bootIds(lab, [host])).get(host), before.get(host));
            const [newUid, newHost] = (await kubectlOk(lab, ...FIRST_POD)).split(" ");
            assert.notEqual(newUid, uid);
            assert.notEqual(newHost, host);
            await assertNoLeftovers(lab);
        } finally {
            await kubectlOk(lab, "delete", "-f", manifestFile, "--ignore-not-found", "--timeout=60s");
        }
    });
}

/** A StatefulSet like HaStatefulWorkload's, whose headless Service also publishes unready pods. */
function statefulSetObjects(): readonly object[] {
    const metadata = { name: "keeper", namespace: "default" };
    const selector = { matchLabels: { app: "keeper" } };
    const service = { clusterIP: "None", publishNotReadyAddresses: true, selector: selector.matchLabels };
    return [
        { apiVersion: "v1", kind: "Service", metadata, spec: { ...service, ports: [{ port: 80 }] } },
        { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata, spec: { maxUnavailable: 1, selector } },
        {
            apiVersion: "apps/v1",
            kind: "StatefulSet",
            metadata,
            spec: { replicas: 2, serviceName: "keeper", selector, template: idlePodSpec("keeper", {}) },
        },
    ];
}

/** A pod bound to one host, even a cordoned one, so it is recreated there as soon as it is evicted. */
function pinnedPod(host: string): object {
    const placed = { nodeSelector: { "kubernetes.io/hostname": host }, tolerations: [{ operator: "Exists" }] };
    return {
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata: { name: "homing", namespace: "default" },
        spec: { selector: { matchLabels: { app: "homing" } }, template: idlePodSpec("homing", placed) },
    };
}

function idlePodSpec(app: string, placed: object) {
    const containers = [{ name: app, image: imageReference("agnhost"), args: ["pause"] }];
    return { metadata: { labels: { app } }, spec: { terminationGracePeriodSeconds: 1, containers, ...placed } };
}
