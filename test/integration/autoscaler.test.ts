import assert from "node:assert/strict";
import path from "node:path";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { Progress } from "../../lab/progress";
import { writeJson } from "../../maintenance/adapters/kubernetes/apiRead";
import { KubeApiServer } from "../contract/maintenance/kubeApiServer";
import { etcdTools } from "../contract/steps/etcdTools";
import { objects } from "../unit/components/workload/renderedWorkload";
import { BEHAVIOR, METRICS } from "../unit/components/workload/sampleAutoscaling";

describe("a workload's HorizontalPodAutoscaler, on a real API server", function () {
    this.timeout(10 * 60_000);
    let server;
    before(async () => {
        const kubernetes = clusterArtifacts.find(({ name }) => name === "kubernetes");
        const apiServer = path.join(await ensureArtifact(kubernetes, new Progress()), "kube-apiserver");
        server = await KubeApiServer.start({ etcd: (await etcdTools()).get("etcd"), apiServer });
    });
    after(() => server?.stop());

    it("is stored with memory and custom metrics, and with its behavior", async () => {
        const autoscaling = { min: 2, max: 9, metrics: METRICS, behavior: BEHAVIOR };
        const { autoscaler } = objects((args) => Object.assign(args, { namespace: "default", autoscaling }));
        const { spec } = await writeJson(server.api, "POST", {
            path: "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers",
            query: { fieldValidation: "Strict" },
            object: autoscaler,
        });
        assert.deepEqual([spec.metrics, spec.behavior], [METRICS, BEHAVIOR]);
    });
});
