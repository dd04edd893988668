import assert from "node:assert/strict";
import { gateBlockers } from "../../maintenance/adapters/gates/gateBlockers";
import { patchBody, writeJson } from "../../maintenance/adapters/kubernetes/client/apiRequests";
import { systemClock } from "../../maintenance/base/clock";
import { Duration } from "../../model/duration";
import { startApiServer } from "./startApiServer";

describe("gates on a real API server", function () {
    this.timeout(10 * 60_000);
    let server;
    const create = (path, object) => writeJson(server.api, "POST", { path: `/api/v1/namespaces${path}`, object });
    const blockers = (gate) => gateBlockers(server.api, systemClock, Duration.seconds(30))(gate);

    before(async () => {
        server = await startApiServer();
        for (const name of ["batch", "other"]) await create("", { metadata: { name } });
    });
    after(() => server?.stop());

    it("find the matching pods that are scheduled and unfinished", async () => {
        for (const [namespace, name, phase, app, nodeName] of [
            ["batch", "a", "Running", "report", "w1"],
            ["batch", "b", "Pending", "report", "w2"],
            ["batch", "c", "Succeeded", "report", "w3"],
            ["batch", "d", "Failed", "report", "w3"],
            ["batch", "e", "Pending", "report", undefined],
            ["batch", "f", "Running", "web", "w4"],
            ["other", "g", "Running", "report", "w5"],
        ]) {
            const spec = { nodeName, containers: [{ name, image: "app:1" }] };
            await create(`/${namespace}/pods`, { metadata: { name, labels: { app } }, spec });
            const status = `/api/v1/namespaces/${namespace}/pods/${name}/status`;
            await patchBody(server.api, "merge", { path: status, query: {}, object: { status: { phase } } });
        }
        const nodes = async (pods) => (await blockers({ pods })).map(({ node }) => node);
        assert.deepEqual(await nodes({ namespace: "batch" }), ["w1", "w2", "w4"]);
        assert.deepEqual(await nodes({ selector: { app: "report" } }), ["w1", "w2", "w5"]);
    });

    it("cannot be evaluated in a misspelled namespace", () =>
        assert.rejects(blockers({ pods: { namespace: "bacth" } }), /"bacth" not found/));

    it("blame a Service without endpoints, not the API server", async () => {
        await create("/other/services", { metadata: { name: "prometheus" }, spec: { ports: [{ port: 9090 }] } });
        await create("/other/endpoints", { metadata: { name: "prometheus" } });
        await assert.rejects(blockers({ prometheus: { service: "other/prometheus:9090", query: "up" } }), {
            message: /^the API server returned 503: no endpoints available/,
        });
    });
});
