import assert from "node:assert/strict";
import { restoreJob } from "../../../maintenance/actions/restore/restore";
import { openRestoreControl } from "../../../maintenance/adapters/host/restoreControl";
import { systemClock } from "../../../maintenance/base/clock";
import { Duration } from "../../../model/duration";
import { remoteTo } from "../../contract/maintenance/remoteTo";
import { inventoryWithExternalEtcd } from "../../fakes/sampleCluster";
import { EtcdWorld, killAt, SNAPSHOT } from "../maintenance/engine/simulation/etcdWorld";
import { bashHost } from "../steps/bashHost";
import { loadHostFiles } from "./releasedHost";
import { heldHere } from "./releasedRuns";

const LOCK = "/var/lib/quorate/restore";

describe("the host lock of a restore that version 0.5.0 started without two hosts", () => {
    const host = bashHost();
    const inventory = inventoryWithExternalEtcd();
    const control = () =>
        openRestoreControl(remoteTo("cp1", host()), { inventory, clock: systemClock, timeout: Duration.seconds(60) });
    const storedLock = async () => (await control().storedState("cp1")).claim!;
    beforeEach(() => loadHostFiles(host(), "0.5.0-restore-without-hosts"));

    it("is read, taken over and released", async () => {
        const lock = await storedLock();
        assert.deepEqual(lock, JSON.parse(host().read(LOCK)));
        const ours = { ...lock, holder: "bob@laptop pid 1 run restore" };
        assert.deepEqual(await control().claim("cp1", ours, lock), ours);
        await control().release("cp1", ours);
        assert.ok(!host().exists(LOCK));
    });

    it("lets resume finish that restore without them", async () => {
        const lock = await storedLock();
        const world = new EtcdWorld(inventory);
        for (const name of ["cp2", "e3"]) world.fence(name);
        await killAt(world, (cluster) => restoreJob(cluster, SNAPSHOT, { identities: "key" }), /^exchangeData e2/);
        for (const each of ["cp1", "e1", "e2"].map((name) => world.host(name))) {
            // The data directories are named after the ID in the lock.
            for (const directories of [each.made, each.kept]) {
                const found = [...directories.values()];
                directories.clear();
                for (const data of found) directories.set(lock.id, data!);
            }
            each.lock = { ...lock, holder: heldHere(lock.holder) };
        }
        const { code, error, err } = await world.continue("resume");
        assert.equal(code, 0, error);
        assert.match(err, /cp2 is off, and is left out[^]*e3 is off, and is left out/);
        world.assertHealthy("snapshot");
    });
});
