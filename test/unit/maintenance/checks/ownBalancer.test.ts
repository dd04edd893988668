import assert from "node:assert/strict";
import { findingText } from "../../../../maintenance/checks/evaluate";
import { OWN_BALANCER, type BalancerServer } from "../../../../maintenance/ports/balancers";
import { querySucceeded, queryFailed, type QueryResult } from "../../../../maintenance/checks/facts/queryResult";
import type { Observation } from "../../../../maintenance/checks/facts/clusterFacts";
import { gatherFacts } from "../../../../maintenance/checks/facts/gatherFacts";
import { serversOf } from "../../../../maintenance/adapters/loadBalancers/hook/hook";
import { noColours } from "../../../../maintenance/report/paint";
import { statusFindings, statusReport } from "../../../../maintenance/report/statusReport";
import { statusTable } from "../../../../maintenance/report/statusTable";
import { Duration } from "../../../../model/duration";
import { fakeClock } from "../../../fakes/fakeClock";
import { observationPorts } from "../../../fakes/observationPorts";
import { inventoryWithHook } from "../../../fakes/sampleCluster";
import { healthyFacts, sampleServer } from "../../../fakes/sampleFacts";

const inventory = inventoryWithHook("/usr/local/bin/own-balancer");
const SERVERS = serversOf(inventory.balancerHook!).map(({ backend, name }) => sampleServer(backend, name));

/** The sample cluster behind an external load balancer, whose hook returns this. */
async function observed(servers: QueryResult<readonly BalancerServer[]>): Promise<Observation> {
    const known = { ...healthyFacts(inventory), balancers: { [OWN_BALANCER]: servers } };
    const options = { timeout: Duration.seconds(1), clock: fakeClock() };
    return { inventory, facts: await gatherFacts(inventory, observationPorts(inventory, known), options) };
}

describe("the status of a cluster behind an external load balancer", () => {
    it("shows the hook's servers", async () => {
        const report = statusReport(await observed(querySucceeded(SERVERS)));
        assert.deepEqual(report.findings, []);
        const table = statusTable(report, noColours);
        assert.match(table, /server +own balancer\n +k8s-api\/cp1 +up, 3 sessions\n/);
    });

    it("finds a server that was left drained", async () => {
        const drained = sampleServer("k8s-api", "cp1", { administrative: "drain" });
        const found = statusFindings(await observed(querySucceeded([drained, ...SERVERS.slice(1)])));
        assert.deepEqual(found.map(findingText), [
            "own balancer: server k8s-api/cp1 is set to drain; expected ready, unless its host is under maintenance; if no maintenance is running, run `quorate undrain cp1`",
        ]);
    });

    it("is unhealthy if the hook fails", async () => {
        const found = statusFindings(await observed(queryFailed("own-balancer 1 state cannot be run")));
        assert.deepEqual(found.map(findingText), [
            "own balancer: its servers are unknown (own-balancer 1 state cannot be run); expected a response from endpoint.balancerHook; run the hook manually with the arguments 1 and state",
        ]);
    });
});
