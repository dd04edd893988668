import assert from "node:assert/strict";
import { probeReport } from "../../../../maintenance/probe/probeReport";
import { chooseApplication } from "../../../../maintenance/probe/suggestApplication";
import { availabilityPage } from "../../../../maintenance/report/availabilityPage";
import { availabilityTable } from "../../../../maintenance/report/availabilityTable";
import { noColours } from "../../../../maintenance/report/paint";
import { runVerdict } from "../../../../maintenance/report/runVerdict";
import { Duration } from "../../../../model/duration";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { every, measurement } from "./probeSamples";

const BUDGET = { failed: 0, outage: undefined, minRate: 0.98, maxStall: Duration.milliseconds(500) };
const GOOD = probeReport(measurement(every(100)), BUDGET);
const GET = GOOD.targets[0];
const API = { ...GET, name: "api-read/new", kind: "api-read", ok: 7 };
const DIRECT = { ...GET, name: "backend/w1", counted: false, failed: 9 };

describe("the verdict of a run", () => {
    it("counts the application and the API separately, without servers that are probed directly", () => {
        const targets = [GET, { ...GET, name: "ingress/post-new" }, API, DIRECT];
        assert.deepEqual(runVerdict({ ...GOOD, targets }).split("\n"), [
            "Application: 0 of 200 requests failed (GET, POST over HTTP/1.1)",
            "Kubernetes API: 0 of 7 requests failed (reads, writes, a watch)",
            "Measured both for 10 s: within budget",
        ]);
    });

    it("names the phase of the first failure", () => {
        const phases = [{ time: 3500, host: "w2", phase: "reboot", state: "started" }];
        const samples = every(100, (planned) => ({ ok: planned !== 4000 }));
        const text = runVerdict(probeReport(measurement(samples, { events: { phases, lanes: [] } }), BUDGET));
        assert.match(text, /^Application: 1 of 100 .*the first during reboot on w2; longest outage \d+ ms\n/);
        assert.match(text, /Kubernetes API: not measured\n.*: over budget \(.*error budget is 0\)$/);
    });

    it("names the error budget that allowed failed requests, as do the table and the page", () => {
        const samples = every(100, (planned) => ({ ok: planned !== 4000 }));
        const report = probeReport(measurement(samples), { ...BUDGET, failed: 5 });
        for (const text of [runVerdict(report), availabilityTable(report, noColours), availabilityPage(report)])
            assert.match(text, /within budget \(up to 5 may fail\)/);
    });

    it("keeps to three lines when it is inconclusive for many reasons", () => {
        const targets = [{ ...GET, notJudged: 30 }, API];
        const text = runVerdict({ ...GOOD, targets, verdict: "inconclusive", invalid: ["a", "b", "c"] });
        assert.match(text, /^.*30 more inconclusive\n.*\n.*: inconclusive \(a; 2 more in the report\)$/);
    });

    it("reports that only the API was measured, as do the table and the page", () => {
        const report = { ...GOOD, targets: [API], suggestedApplication: { url: "https://a/$(b)", verified: false } };
        assert.match(runVerdict(report), /try --probe-ingress 'https:\/\/a\/\$\(b\)'\n.*\nMeasured only the API/);
        assert.match(availabilityTable(report, noColours), /Only the API was measured.*--ingress-url/);
        assert.match(availabilityPage(report), /Only the API was measured/);
    });

    it("has details in standard terms", () => {
        const table = availabilityTable({ ...GOOD, targets: [GET, DIRECT] }, noColours);
        assert.match(table, /inconclusive +status codes\n[^]*backend\/w1 \*[^]*\n\* .*error budget/);
    });
});

describe("the application that is suggested for a measurement", () => {
    const inventory = sampleInventory();
    const routes = ["/api(/|$)(.*)", "/cart"].map((path) => ({ hostHeader: "shop.example.org", path }));

    it("is tried only at the endpoint, and otherwise named by its route", async () => {
        const tried = new Set();
        const found = await chooseApplication(inventory, routes, async ({ url }) => !tried.add(new URL(url).hostname));
        assert.deepEqual([...tried], [inventory.endpoint.address]);
        assert.deepEqual(found, { url: "https://shop.example.org/cart", verified: false });
    });

    it("is the endpoint itself in a cluster without routes, if that responds", async () => {
        assert.equal((await chooseApplication(inventory, [], async () => true)).url, "http://10.89.0.10/");
        assert.equal(await chooseApplication(inventory, [], async () => false), undefined);
    });
});
