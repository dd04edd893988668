import assert from "node:assert/strict";
import { findingText } from "../../../../maintenance/checks/evaluate";
import { querySucceeded, queryFailed } from "../../../../maintenance/checks/facts/queryResult";
import { statusFindings } from "../../../../maintenance/report/statusReport";
import { inventoryWithPound } from "../../../fakes/sampleCluster";
import { healthyFacts, sampleServer } from "../../../fakes/sampleFacts";
import { api, noServer, readiness, server, type Change } from "./changes";

/** The status findings of the sample cluster with Pound, after a change. */
function findingsAfter(change: Change): readonly string[] {
    const inventory = inventoryWithPound();
    const facts = healthyFacts(inventory);
    return statusFindings({ inventory, facts: { ...facts, ...change(facts) } }).map(findingText);
}

describe("the status of a cluster with Pound", () => {
    it("explains how to return a server to rotation, in Pound and in HAProxy", () => {
        const leftInMaint = (backend: string, path = {}) =>
            server("lb1", sampleServer(backend, "cp2", { administrative: "maint", ...path }));
        assert.deepEqual(findingsAfter(leftInMaint("ingress-http", { path: "/ingress-http/ingress-http/1" })), [
            "lb1: server ingress-http/cp2 is set to maint; expected ready, unless its host is under maintenance; if no maintenance is running, run `quorate undrain cp2`",
        ]);
        assert.match(findingsAfter(leftInMaint("k8s-api")).join("\n"), /`quorate undrain cp2`/);
    });

    it("names the proxy that lacks a server, and how to reload it", () => {
        const ofPound = findingsAfter(noServer("lb1", "ingress-http", "cp2")).join("\n");
        assert.match(ofPound, /^lb1: Pound has no server ingress-http\/cp2; .*`systemctl restart pound` on the host$/);
        const ofHaproxy = findingsAfter(noServer("lb1", "k8s-api", "cp2")).join("\n");
        assert.match(ofHaproxy, /^lb1: HAProxy has no server k8s-api\/cp2; .*`systemctl reload haproxy` on the host$/);
    });

    it("points to the logs of both proxies if one does not respond", () => {
        const silent: Change = ({ balancers }) => ({
            balancers: { ...balancers, lb1: queryFailed('Pound "list" failed') },
        });
        assert.deepEqual(findingsAfter(silent), [
            'lb1: its servers are unknown (Pound "list" failed); expected a response from both Pound and HAProxy; read `journalctl -u pound -u haproxy` on the host',
        ]);
        const unready = querySucceeded({ ...readiness, status: 503, answer: "" });
        const api503 = api(({ throughBalancer }) => ({ throughBalancer: { ...throughBalancer, lb1: unready } }));
        assert.match(findingsAfter(api503).join("\n"), /and read `journalctl -u pound -u haproxy` on the host/);
    });
});
