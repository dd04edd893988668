import assert from "node:assert/strict";
import { ApiError, type ClusterApi } from "../../../../lab/engine/kubernetes/clusterApi";
import type { KubernetesObject } from "../../../../lab/engine/kubernetes/kubernetesObject";
import { type Wait, untilGone, untilReady } from "../../../../lab/engine/kubernetes/waiting";

const OBJECT: KubernetesObject = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" } };
const BOUND: KubernetesObject = { ...OBJECT, status: { phase: "Bound" } };

/** Waits for an object against a fake API server that returns these responses in order, and repeats the last. */
function waitAt(...answers: readonly (KubernetesObject | Error)[]): Wait & { readonly remarks: string[] } {
    const left = [...answers];
    const remarks: string[] = [];
    const read = () => {
        const answer = left.length > 1 ? left.shift()! : left[0]!;
        return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
    };
    return {
        api: { read } as unknown as ClusterApi,
        signal: new AbortController().signal,
        timeoutSeconds: 10,
        remark: (line) => remarks.push(line),
        remarks,
    };
}

describe("waiting for an object of the cluster", () => {
    it("retries when an API server disconnects or is busy, and logs that", async () => {
        const wait = waitAt(new Error("socket hang up"), new ApiError(503, "", "busy"), BOUND);
        assert.equal(await untilReady(OBJECT, OBJECT, wait), BOUND);
        assert.deepEqual(wait.remarks, ["waiting: socket hang up", "waiting: busy"]);
    });

    it("stops at a permanent error", async () => {
        const refusal = new ApiError(403, "Forbidden", "no");
        await assert.rejects(untilReady(OBJECT, OBJECT, waitAt(refusal)), refusal);
    });

    it("treats an object as deleted only when the API server confirms it", async () => {
        const wait = waitAt(new Error("socket hang up"), new ApiError(404, "NotFound", "gone"));
        await untilGone(OBJECT, OBJECT, wait);
        assert.deepEqual(wait.remarks, ["waiting for it to go"]);
    });
});
