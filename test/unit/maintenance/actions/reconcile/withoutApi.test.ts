import assert from "node:assert/strict";
import { needsRepairWithoutApi, reconcileWithoutApiJob } from "../../../../../maintenance/actions/reconcile/withoutApi";
import { SETTLE } from "../../../../../maintenance/phases/gate/gate";
import { EtcdWorld, failing, killAt } from "../../engine/simulation/etcdWorld";

describe("quorate reconcile while the API is down", () => {
    const edit = (host, step, name = `/${step}`) => ({ host, kind: "file", name, summary: "", changes: [], step });
    function outage(...drift) {
        const world = Object.assign(new EtcdWorld(), { drift, isEndpointDown: true });
        const reconcile = (...hosts) => world.run((cluster) => reconcileWithoutApiJob(cluster, hosts));
        const isNeeded = async () =>
            (await world.process({}, async (cluster) => Number(await needsRepairWithoutApi(cluster)))).code === 1;
        return { world, reconcile, isNeeded };
    }
    const BALANCERS = [edit("lb1", "load-balancer"), edit("lb2", "load-balancer")];

    it("repairs the load balancers, and leaves workers, add-ons and ready API servers to a run with gates", async () => {
        const scheduler = { ...edit("cp2", "found", "/kube-scheduler.yaml"), kind: "manifest" };
        const rest = [edit("w1", "prepare"), edit("cp1", "addons"), edit("cp2", "found"), scheduler];
        const { world, reconcile, isNeeded } = outage(...BALANCERS, ...rest);
        assert.equal(await isNeeded(), true);
        const { code, error } = await reconcile();
        assert.deepEqual(
            [code, world.changes, world.drift, world.locks],
            [0, ["repair lb1", "repair lb2"], rest, []],
            error,
        );
        assert.equal(await isNeeded(), false);
    });

    it("repairs a ready API server if nothing else has drifted, and a worker if it is named", async () => {
        const { world, reconcile } = outage(edit("w1", "prepare"), edit("cp2", "found"));
        const { code, out, err } = await reconcile();
        assert.equal(code, 4);
        assert.match(out + err, /is repaired, but no control plane reaches the API/);
        await reconcile("w1");
        assert.deepEqual(world.changes, ["repair cp2", "repair w1"]);
    });

    it("stops waiting for the API after a signal", async () => {
        const { world } = outage(edit("cp2", "found"));
        let signalledAt = 0;
        const { code } = await world.run((cluster) => reconcileWithoutApiJob(cluster, []), {
            before(change, signal) {
                if (change !== "repair cp2") return;
                signalledAt = world.clock.monotonic();
                signal();
            },
        });
        assert.deepEqual([code, world.locks], [130, []]);
        assert.ok(world.clock.monotonic() - signalledAt < SETTLE.milliseconds / 2);
    });

    it("changes nothing if no drift explains the outage", async () => {
        const { world, reconcile } = outage(edit("w1", "prepare"));
        const { code, error } = await reconcile();
        assert.deepEqual([code, world.changes], [4, []]);
        assert.match(error, /no drift of cp1, cp2, cp3, lb1, lb2 explains it/);
    });

    it("leaves no lock after a failure", async () => {
        const { world } = outage(...BALANCERS);
        const { code } = await world.run((cluster) => reconcileWithoutApiJob(cluster, []), failing(/^repair lb2/));
        assert.deepEqual([code, world.locks], [1, []]);
    });

    it("is finished for the same hosts after a kill, although the API is back", async () => {
        const other = edit("cp1", "prepare");
        const { world, isNeeded } = outage(...BALANCERS, other);
        await killAt(world, (cluster) => reconcileWithoutApiJob(cluster, ["lb1", "lb2"]), /^repair lb2/);
        assert.deepEqual([world.isEndpointDown, await isNeeded()], [false, true]);
        assert.equal((await world.continue("resume")).code, 0);
        assert.deepEqual([world.drift, world.locks], [[other], []]);
    });
});
