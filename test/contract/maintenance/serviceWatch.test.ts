import assert from "node:assert/strict";
import { readStackOutputs } from "../../../maintenance/adapters/pulumi/stackOutputs";
import { openApiCaller } from "../../../maintenance/adapters/kubernetes/client/apiCaller";
import { watchList } from "../../../maintenance/adapters/kubernetes/client/watchList";
import { accessTo } from "../../../maintenance/cli/clusterAccess";
import { ServiceWatch } from "../../../maintenance/probe/services/serviceWatch";
import { Duration } from "../../../model/duration";
import { testCa } from "../../fakes/testCertificates";
import { startProbeApi } from "./probeApi";
import { pause, ProbedCluster } from "./probedCluster";

describe("the watch of all Services, at real servers", () => {
    let ca, cluster, slices;
    before(() => void (ca = testCa()));
    beforeEach(async () => {
        cluster = await ProbedCluster.start(ca);
        ({ slices } = cluster.api.state);
    });
    afterEach(() => cluster.stop());

    async function until(condition) {
        while (!(await condition())) await pause(10);
    }

    async function watching(servers, work) {
        const access = accessTo(await readStackOutputs({ kind: "file", path: cluster.outputs }), {}, {});
        const run = { judge: { causeOf: () => "unannounced" }, earlier: [], measured: [], record: () => undefined };
        const watch = new ServiceWatch({ hosts: [] }, run, () => 0);
        const api = openApiCaller(access, servers, Duration.seconds(60));
        const ended = watchList(api, "/endpointslices", watch, watch.stop.signal);
        const states = async () => (await watch.report()).outages.map(({ state }) => state).join();
        await until(() => slices.watches.size > 0);
        await work(watch, (wanted) => until(async () => (await states()) === wanted)).finally(() => watch.stop.abort());
        await ended;
    }

    it("continues at the next API server, and neither misses nor repeats a change", async () => {
        const [first, second] = await Promise.all([startProbeApi(ca), startProbeApi(ca)]);
        first.state.slices = second.state.slices = slices;
        slices.set("shop/web", "a@w1");
        await watching([first.url, second.url, cluster.api.url], async (watch, reaches) => {
            slices.set("shop/web");
            slices.set("shop/web", "b@w2");
            await reaches("over");
            await first.close();
            slices.set("shop/web");
            await reaches("over,down");
            await second.close();
            slices.set("shop/web", "c@w3");
            await reaches("over,over");
            assert.deepEqual([slices.lists, (await watch.report()).gaps], [1, []]);
        });
    });

    it("lists again after its resource version has expired, and reports the gap", async () => {
        slices.set("shop/web", "a@w1");
        await watching([cluster.api.url], async (watch, reaches) => {
            slices.watches.forEach((response) => response.destroy());
            slices.set("shop/web");
            slices.compact();
            await reaches("down");
            assert.deepEqual([slices.lists, (await watch.report()).gaps.length], [2, 1]);
        });
    });

    it("is part of `quorate probe`, whose verdict an outage does not change", async () => {
        slices.set("shop/grpc", "a@w1");
        slices.set("shop/web", "b@w1", "c@w2");
        const probed = cluster.probe("--duration", "2s");
        await until(() => slices.watches.size > 0);
        slices.set("shop/grpc", "a@w1:unready");
        slices.set("shop/web", "c@w2");
        const { code, stdout } = await probed;
        assert.equal(code, 0, stdout);
        assert.match(stdout, /Services: 2 watched; 1 lost its last ready pod; .* was 1 of 2 pods, in shop\/web\n/);
        assert.match(stdout, /\n {2}shop\/grpc is still down after .* \(not caused by a run\)\n/);
    });

    it("says so if the credentials may not list them", async () => {
        assert.match((await cluster.probe("--duration", "1s")).stdout, /Services: not watched \(.*forbidden/);
    });
});
