import assert from "node:assert/strict";
import { choiceLines } from "../../../../maintenance/probe/routes/routeChoice";

describe("the line about a measured application", () => {
    const route = {
        workload: "Deployment shop/web",
        service: "shop/web",
        namespaces: ["shop"],
        secure: false,
        path: "/",
        status: 200,
    };
    const linesAt = (addresses: string[], port: number): string[] =>
        choiceLines({ routes: [{ ...route, addresses, port }], unmeasured: [] });

    it("says that requests to the nodes measure no load balancer", () => {
        assert.deepEqual(linesAt(["192.0.2.21", "192.0.2.22"], 30080), [
            "measures Deployment shop/web at http://192.0.2.21:30080/ (HTTP 200) directly at the nodes, " +
                "so load balancers in front of them are not measured; --probe-ingress URL measures those",
        ]);
    });

    it("has no such remark at a load balancer's address", () => {
        assert.deepEqual(linesAt(["192.0.2.10"], 8080), [
            "measures Deployment shop/web at http://192.0.2.10:8080/ (HTTP 200)",
        ]);
    });
});
