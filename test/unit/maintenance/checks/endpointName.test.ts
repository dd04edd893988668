import assert from "node:assert/strict";
import { findingText } from "../../../../maintenance/checks/evaluate";
import type { Readiness } from "../../../../maintenance/ports/components";
import { querySucceeded, type QueryResult, queryFailed } from "../../../../maintenance/checks/facts/queryResult";
import type { ClusterFacts, Observation } from "../../../../maintenance/checks/facts/clusterFacts";
import { gatherFacts } from "../../../../maintenance/checks/facts/gatherFacts";
import { statusFindings } from "../../../../maintenance/report/statusReport";
import { apiServerRows } from "../../../../maintenance/report/statusRows";
import { Duration } from "../../../../model/duration";
import { fakeClock } from "../../../fakes/fakeClock";
import { observationPorts } from "../../../fakes/observationPorts";
import { observation } from "../../../fakes/sampleFacts";
import { readiness } from "./changes";

const NAME = "k8s.example.org";

/** The sample cluster with an endpoint name, and this result of the check by name. */
async function named(byName: QueryResult<Readiness>): Promise<Observation> {
    const { inventory: sample, facts } = observation();
    const inventory = { ...sample, endpoint: { ...sample.endpoint, name: NAME } };
    const known: ClusterFacts = { ...facts, apiServers: { ...facts.apiServers, byName } };
    const options = { timeout: Duration.seconds(1), clock: fakeClock() };
    return { inventory, facts: await gatherFacts(inventory, observationPorts(inventory, known), options) };
}

describe("the name of an endpoint", () => {
    it("is checked as clients use it, and shown next to the address", async () => {
        const view = await named(querySucceeded(readiness));
        assert.deepEqual(statusFindings(view), []);
        const rows = apiServerRows(view).filter(({ via }) => via === "endpoint");
        assert.deepEqual(
            rows.map(({ address, port, ready }) => [address, port, ready]),
            [
                ["10.89.0.10", 6443, true],
                [NAME, 6443, true],
            ],
        );
    });

    it("is reported if it does not resolve, with the address that it should have", async () => {
        const found = statusFindings(await named(queryFailed(`getaddrinfo ENOTFOUND ${NAME}`)));
        assert.deepEqual(
            found.map(({ check, severity }) => [check, severity]),
            [["api-endpoint", "problem"]],
        );
        assert.match(
            found.map(findingText).join(),
            /^endpoint k8s\.example\.org:6443: the API is not ready \(getaddrinfo ENOTFOUND .*\); .*point the name to 10\.89\.0\.10 in DNS/,
        );
    });

    it("is reported if a certificate lacks it", async () => {
        const certificateProblem = `Host: ${NAME}. is not in the cert's altnames`;
        const found = statusFindings(await named(querySucceeded({ ...readiness, certificateProblem })));
        assert.match(found.map(findingText).join(), /^endpoint k8s\.example\.org:6443: .*wrong certificate: Host/);
    });
});
