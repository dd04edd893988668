import assert from "node:assert/strict";
import { writeJson } from "../../maintenance/adapters/kubernetes/client/apiRequests";
import { objects } from "../unit/components/workload/renderedWorkload";
import { BEHAVIOR, METRICS } from "../unit/components/workload/sampleAutoscaling";
import { startApiServer } from "./startApiServer";

describe("a workload's HorizontalPodAutoscaler, on a real API server", function () {
    this.timeout(10 * 60_000);
    let server;
    before(async () => {
        server = await startApiServer();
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
