import assert from "node:assert/strict";
import { cisBenchmark } from "./cluster/cis";
import { created } from "./cluster/created";
import { passesDrill } from "./cluster/drilled";
import { hardened } from "./cluster/hardened";
import { rebooted } from "./cluster/rebooted";
import { renewed } from "./cluster/renewed";
import { restored } from "./cluster/restored";
import { upgraded } from "./cluster/upgraded";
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

    describe("once it is created", () => created(lab));
    describe("by default", () => {
        cisBenchmark(lab);
        hardened(lab);
    });
    describe("when quorate reboots its hosts", () => rebooted(lab, RATE.light));
    describe("when its certificates are renewed", () => renewed(lab, RATE.light));
    describe("when it is upgraded", () => upgraded(lab, RATE.light));
    describe("when a drill injects a fault", () => passesDrill(lab, "api-server-hung"));
    describe("when it is restored from a snapshot", () => restored(lab));
});
