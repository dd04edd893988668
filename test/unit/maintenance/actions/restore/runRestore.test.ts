import assert from "node:assert/strict";
import type { Restoring } from "../../../../../maintenance/actions/restore/restoring";
import type { RestorePorts } from "../../../../../maintenance/actions/restore/restoringCluster";
import { restore } from "../../../../../maintenance/actions/restore/runRestore";
import type { RestoreClaim } from "../../../../../maintenance/cluster/restore";
import type { SnapshotManifest, Snapshots } from "../../../../../maintenance/cluster/snapshots";
import { RemoteError, UnreachableError } from "../../../../../maintenance/adapters/ssh/remote";
import { Duration } from "../../../../../model/duration";
import { fakeIo } from "../../../../fakes/fakeIo";
import { FakeRemote } from "../../../../fakes/fakeRemote";
import { sampleInventory } from "../../../../fakes/sampleCluster";

const HOSTS = ["cp1", "cp2", "cp3"];
const inventory = sampleInventory();
const SNAPSHOT: SnapshotManifest = {
    format: 1,
    name: "sample-20261128T090000Z-cp1",
    cluster: inventory.clusterName,
    founding: inventory.foundingId ?? "",
    caHash: "sha256:0a",
    takenAt: "2026-11-28T09:00:00Z",
    host: "cp1",
    kubernetes: "1.36.0",
    etcd: "3.6.0",
    database: { revision: 7, totalKey: 1, totalSize: 1 },
    databaseSha256: "0b",
    bytes: 1,
    sha256: "0c",
    recipients: [],
    contents: [],
};
const BROKEN_OFF: RestoreClaim = { id: "0a", snapshot: SNAPSHOT.name, holder: "gone", since: "2026-11-28T10:00:00Z" };

const snapshots: Pick<Snapshots, "contents" | "checksum" | "open"> = {
    contents: () => Promise.resolve([{ place: { name: "cp1", host: "cp1", store: "" }, snapshots: [SNAPSHOT] }]),
    checksum: () => Promise.resolve(SNAPSHOT.sha256),
    open: () => Promise.resolve({ ...SNAPSHOT, inventory: "{}", objects: {}, uids: {} }),
};

/** Control planes on which neither etcd nor an API server answers, and none has other data yet. */
function silentCluster(standing: RestoreClaim | undefined, others: Partial<RestorePorts> = {}) {
    const claims = new Map(standing && HOSTS.map((host) => [host, standing]));
    const exchanged: string[] = [];
    const started: string[] = [];
    const done = (effect?: unknown) => Promise.resolve(void effect);
    const ports: Partial<RestorePorts> = {
        traces: (host) => Promise.resolve({ claim: claims.get(host), made: [], kept: [] }),
        newerThan: () => Promise.reject(new Error("no member answers")),
        claim: (host, claim) => done(claims.set(host, claim)).then(() => claim),
        release: (host) => done(claims.delete(host)),
        giveDataBack: done,
        stop: done,
        startEtcd: done,
        exchangeData: (host) => done(exchanged.push(host)),
        start: (host) => done(started.push(host)),
        settle: () => Promise.resolve({ nodes: [], uids: {}, watch: '{"code":410}' }),
        restoreNodes: done,
        ...others,
    };
    let interrupt = (): void => assert.fail("a signal would end the process");
    const run = (makeData: RestorePorts["makeData"]) => {
        const restoring: Restoring = {
            cluster: { inventory, snapshots: snapshots as Snapshots },
            remote: Object.assign(new FakeRemote({}, HOSTS), { connect: () => Promise.reject(new Error("no SSH")) }),
            ports: { ...ports, makeData } as RestorePorts,
            hosts: HOSTS,
            servers: [],
            options: {
                cwd: "/",
                json: false,
                timeout: Duration.seconds(1),
                undo: false,
                takeOver: true,
                dryRun: false,
                yes: true,
            },
            identities: "",
            io: fakeIo({ onInterrupt: (stop) => (interrupt = stop) }).io,
            say: () => undefined,
        };
        return restore(restoring, SNAPSHOT.name);
    };
    return {
        claims,
        exchanged,
        started,
        undisturbed: () => run(done),
        failing: () => run(() => Promise.reject(new Error("the disk is full"))),
        interrupted: () => run(() => Promise.resolve().then(interrupt)),
    };
}

describe("a restore that is disturbed while the hosts make their data", () => {
    it("gives up its claims when that fails", async () => {
        const { claims, failing } = silentCluster(undefined);
        await assert.rejects(failing(), /the disk is full[^]*no member was touched/);
        assert.equal(claims.size, 0);
    });

    it("gives them up at a signal, and exchanges nothing", async () => {
        const { claims, exchanged, interrupted } = silentCluster(undefined);
        await assert.rejects(interrupted(), /a signal before the data was exchanged/);
        assert.deepEqual([claims.size, exchanged], [0, []]);
    });

    describe("and goes on with one that broke off with etcd stopped", () => {
        it("keeps the claims when that fails, for --undo to find", async () => {
            const { claims, failing } = silentCluster(BROKEN_OFF);
            const said = await failing().catch(String);
            assert.deepEqual(
                HOSTS.map((host) => claims.get(host)?.id),
                HOSTS.map(() => BROKEN_OFF.id),
            );
            assert.match(String(said), /the disk is full[^]*still stands.*`quorate restore --undo`/);
        });

        it("goes on at a signal until etcd runs again", async () => {
            const { claims, exchanged, started, interrupted } = silentCluster(BROKEN_OFF);
            assert.equal(await interrupted(), 0);
            assert.deepEqual([exchanged, started, claims.size], [HOSTS, HOSTS, 0]);
        });
    });
});

describe("a restore that fails after the cluster has the snapshot's data", () => {
    const failingWith = (error: Error) => ({ settle: () => Promise.reject(error) });
    const refused = new RemoteError("cp1", "looking at the restored cluster ended", 1, "failed calling webhook");

    it("releases its lock when the verification fails", async () => {
        const settle = () => Promise.resolve({ nodes: [], uids: {}, watch: "nothing" });
        const { claims, undisturbed } = silentCluster(undefined, { settle });
        await assert.rejects(undisturbed(), /is restored and unlocked, but a watch from before/);
        assert.equal(claims.size, 0);
    });

    it("keeps its lock for one more attempt when the API refuses it, and no longer", async () => {
        const first = silentCluster(undefined, failingWith(refused));
        await assert.rejects(first.undisturbed(), /failed calling webhook.*rerun the same command/);
        assert.equal(first.claims.size, HOSTS.length);
        const second = silentCluster(BROKEN_OFF, failingWith(refused));
        await assert.rejects(second.undisturbed(), /is restored and unlocked, but .*failed calling webhook/);
        assert.equal(second.claims.size, 0);
    });

    it("keeps its lock while a host is unreachable", async () => {
        const { claims, undisturbed } = silentCluster(BROKEN_OFF, failingWith(new UnreachableError("cp1", "no SSH")));
        await assert.rejects(undisturbed(), /no SSH/);
        assert.equal(claims.size, HOSTS.length);
    });
});
