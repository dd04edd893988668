import assert from "node:assert/strict";
import { cisBenchmark } from "./cluster/cis";
import { newClusterCases } from "./cluster/created";
import { passesDrill } from "./cluster/drilled";
import { hardenedPresetCases } from "./cluster/hardened";
import { rebootUnderLoadCases } from "./cluster/rebooted";
import { renewalCases } from "./cluster/renewed";
import { restoreCases } from "./cluster/restored";
import { upgradeCases } from "./cluster/upgraded";
import { personalKubeconfigCases } from "./cluster/users";
import { COLD_BUILD_MS, ClusterLab, orSkip } from "./clusterLab";
import { RATE } from "./probing";

/** The groups share one cluster and run in this order. Each leaves it healthy. */
describe("a cluster on the lab", function () {
    this.timeout(20 * 60_000);
    const lab = new ClusterLab();

    before(async function () {
        await orSkip(this);
        await lab.start();
    });
    after(async () => lab.stop());

    it("is created and healthy when npm run lab exits", async function () {
        this.timeout(COLD_BUILD_MS);
        const { status, stdout, stderr } = await lab.up();
        assert.equal(status, 0, stderr + stdout);
        assert.match(stdout, /cluster lab is healthy/);
    });

    describe("once it is created", () => newClusterCases(lab));
    describe("by default", () => {
        cisBenchmark(lab);
        hardenedPresetCases(lab);
        personalKubeconfigCases(lab);
    });
    describe("when quorate reboots its hosts", () => rebootUnderLoadCases(lab, RATE.light));
    describe("when its certificates are renewed", () => renewalCases(lab, RATE.light));
    describe("when it is upgraded", () => upgradeCases(lab, RATE.light));
    describe("when a drill injects a fault", () => passesDrill(lab, "api-server-hung"));
    describe("when it is restored from a snapshot", () => restoreCases(lab));
});
