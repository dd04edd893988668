import assert from "node:assert/strict";
import { created } from "./cluster/created";
import { changed } from "./cluster/changed";
import { controlled } from "./cluster/controlled";
import { destroyed } from "./cluster/destroyed";
import { emptied } from "./cluster/emptied";
import { failing } from "./cluster/failing";
import { led } from "./cluster/led";
import { rebooted } from "./cluster/rebooted";
import { refused } from "./cluster/refused";
import { renewed } from "./cluster/renewed";
import { served } from "./cluster/served";
import { COLD_BUILD_MS, ClusterLab, orSkip } from "./clusterLab";
import { RATE } from "./probing";

/** One cluster for all of it, in this order: each part leaves it healthy for the next. */
describe("a cluster on the lab", function () {
    this.timeout(20 * 60_000);
    const lab = new ClusterLab();

    before(async function () {
        await orSkip(this);
        await lab.start();
    });
    after(async () => lab.stop());

    it("is made and healthy when npm run lab ends", async function () {
        this.timeout(COLD_BUILD_MS);
        const { status, stdout, stderr } = await lab.up();
        assert.equal(status, 0, stderr + stdout);
        assert.match(stdout, /cluster lab is healthy/);
    });

    describe("once it is made", () => created(lab));
    describe("when what stands on it is disturbed", () => served(lab));
    describe("when etcd has another leader", () => led(lab));
    describe("when quorate reboots its hosts", () => rebooted(lab, RATE.light));
    describe("when its certificates are renewed", () => renewed(lab, RATE.light));
    describe("when a host is emptied", () => emptied(lab));
    describe("when a reboot must not begin", () => refused(lab));
    describe("when a run is told more", () => controlled(lab));
    describe("when something fails", () => failing(lab, ["lb1"], ["cp1"]));
    describe("when its configuration is edited", () => changed(lab));
    describe("when it is destroyed", () => destroyed(lab));
});
