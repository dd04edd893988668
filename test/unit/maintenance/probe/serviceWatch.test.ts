import assert from "node:assert/strict";
import { exceededByServices } from "../../../../maintenance/probe/services/outages";
import { ServiceWatch } from "../../../../maintenance/probe/services/serviceWatch";
import { Duration } from "../../../../model/duration";
import { slice } from "../../../contract/maintenance/sliceApi";

describe("the watch of all Services", () => {
    let now, recorded, watch;

    /** The run has taken w1, and has announced the outage of shop/db. */
    function start(services, { judge = {}, ...run } = {}) {
        [now, recorded] = [0, []];
        const causeOf = (service, { host }) =>
            host === "w1" ? (service === "shop/db" ? "announced" : "unannounced") : undefined;
        const record = (outage) => recorded.push(outage);
        const watched = { judge: { causeOf, ...judge }, earlier: [], measured: [], record, ...run };
        watch = new ServiceWatch({ hosts: [{ name: "w1", address: "10.0.0.1" }] }, watched, () => now);
        watch.listed(Object.entries(services).map(([service, pods]) => slice(service, pods)));
    }
    function set(service, ...pods) {
        now += 1000;
        watch.changed(slice(service, pods), false);
    }
    const outages = async () =>
        (await watch.report()).outages.map(
            (each) => `${each.service} ${each.cause} ${each.state} ${each.milliseconds}`,
        );
    const exceeded = async (allowed?) => exceededByServices(await watch.report(), allowed);

    it("names a Service whose last pod the run has taken, with the length, and the budget can allow that", async () => {
        start({ "a/grpc": ["x@w1", "y@w2"] });
        set("a/grpc", "x@w1");
        set("a/grpc", "x@w1:terminating");
        set("a/grpc", "z@w2");
        assert.deepEqual(await exceeded(), [
            "Service a/grpc lost its last ready pod on w1, and had none for 1 s; the error budget is 0s",
        ]);
        assert.deepEqual(await exceeded(Duration.seconds(1)), []);
    });

    it("blames the run for no Service that was empty, that others have scaled or deleted, or that fails elsewhere", async () => {
        const services = {
            "a/empty": [],
            "a/keda": ["k@w1"],
            "a/new": ["r@w2"],
            "a/gone": ["g@w1"],
            "a/sick": ["s@w2"],
        };
        start(services, { judge: { isWanted: async ({ pod }) => pod !== "k" } });
        set("a/empty");
        set("a/keda", "k@w1:terminating");
        set("a/new");
        set("a/sick", "s@w2:unready");
        watch.changed(slice("a/gone", []), true);
        assert.deepEqual(await outages(), [
            "a/keda removed down 2000",
            "a/new removed down 1000",
            "a/sick other down 0",
        ]);
        assert.deepEqual(await exceeded(), []);
    });

    it("counts an outage as announced while one that was announced lasts in its namespace", async () => {
        start({ "shop/db": ["d@w1"], "shop/web": ["w@w1"], "blog/web": ["b@w1"] });
        ["shop/db", "shop/web", "blog/web"].forEach((service) => set(service));
        assert.match((await exceeded()).join(), /^Service blog\/web[^,]*, [^,]*$/);
    });

    it("lets no outage without a replacement cover its namespace", async () => {
        start({ "shop/db": ["d@w1"], "shop/web": ["w@w1"] }, { judge: { isLasting: ({ pod }) => pod === "d" } });
        ["shop/db", "shop/web"].forEach((service) => set(service));
        assert.match((await exceeded()).join(), /^Service shop\/web/);
    });

    it("counts no Service as watched if it may only list them", async () => {
        start({ "shop/db": ["d@w1"] });
        watch.failed("forbidden");
        assert.partialDeepStrictEqual(await watch.report(), { watched: 0, failure: "forbidden" });
    });

    it("waits for an announced outage until its deadline, and then counts it", async () => {
        start({ "shop/db": ["d@w1"] }, { judge: { deadlineOf: async () => 3000 } });
        set("shop/db");
        assert.deepEqual([await watch.awaited(0), await exceeded()], [["shop/db"], []]);
        now = 3000;
        assert.deepEqual(await watch.awaited(0), []);
        assert.match((await exceeded())[0], /still has none after 2 s/);
    });

    it("counts a pod once in both address families, and an unready one as unready although its address is published", async () => {
        start({ "a/web": ["x@w1", "y@w2"] });
        watch.changed(slice("a/web", ["x@w1", "y@w2"], "ipv6"), false);
        for (const suffix of ["a", "ipv6"]) {
            const published = slice("a/web", ["x@w1:unready", "y@w2"], suffix);
            published.endpoints[0].conditions.ready = true;
            watch.changed(published, false);
        }
        assert.deepEqual((await watch.report()).lowest, { service: "a/web", ready: 1, before: 2 });
    });

    it("finds the host of an endpoint that is no pod by its address", async () => {
        start({});
        watch.changed({ ...slice("default/kubernetes", []), endpoints: [{ addresses: ["10.0.0.1"] }] }, false);
        set("default/kubernetes");
        assert.match((await exceeded())[0], /on w1/);
    });

    it("continues an earlier attempt's outage, unless that has ended meanwhile", async () => {
        const earlier = ["a/down", "a/up"].map((service) => ({
            service,
            cause: "unannounced",
            start: -5000,
            state: "down",
        }));
        start({ "a/down": [], "a/up": ["x@w2"] }, { earlier });
        assert.deepEqual(await outages(), ["a/down unannounced down 5000"]);
        assert.deepEqual(recorded, [{ ...earlier[1], state: "over" }]);
    });

    it("records a measured Service as removed from its deletion until it has a pod again", () => {
        start({ "a/web": ["x@w2"] }, { measured: ["a/web"] });
        watch.changed(slice("a/web", []), true);
        set("a/web");
        set("a/web", "y@w2");
        assert.deepEqual(
            recorded.map(({ cause, state, milliseconds }) => `${cause} ${state} ${milliseconds}`),
            ["removed down 0", "removed over 2000"],
        );
    });

    it("keeps one outage of a Service that flaps, and nothing of deleted ones", async () => {
        start({ "a/flaky": ["x@w2"] });
        for (let round = 0; round < 100; round++) {
            set("a/flaky", "x@w2:unready");
            set("a/flaky", "x@w2");
            set(`ci/job${round}`, "y@w2");
            set(`ci/job${round}`);
            watch.changed(slice(`ci/job${round}`, []), true);
        }
        assert.deepEqual(
            [await outages(), (await watch.report()).watched, recorded],
            [["a/flaky other over 1000"], 1, []],
        );
    });

    it("reports a silence of the API as a gap, also while it lasts", async () => {
        start({});
        now = 20_000;
        const gaps = [{ at: 0, milliseconds: 20_000 }];
        assert.deepEqual((await watch.report()).gaps, gaps);
        watch.caughtUp();
        assert.deepEqual((await watch.report()).gaps, gaps);
    });
});
