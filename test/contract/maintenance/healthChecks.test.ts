import assert from "node:assert/strict";
import { querySucceeded } from "../../../maintenance/checks/facts/queryResult";
import { noColours } from "../../../maintenance/report/paint";
import { statusReport } from "../../../maintenance/report/statusReport";
import { statusTable } from "../../../maintenance/report/statusTable";
import { observation } from "../../fakes/sampleFacts";
import { ClusterInUse } from "./clusterInUse";
import { list, refusal } from "./rebootApi";

const CEPH = { apiVersion: "ceph.rook.io/v1", kind: "CephCluster" };
const metadata = { namespace: "shop", name: "data" };

describe("health checks in a run", () => {
    let cluster;
    beforeEach(async () => (cluster = await new ClusterInUse().start()));
    afterEach(() => cluster.close());

    function expect({ code, text }, expected, boots, pattern = /./) {
        assert.deepEqual([code, cluster.boots()], [expected, boots], text);
        assert.match(text, pattern);
    }
    function ceph(codes) {
        cluster.resources = () => {
            const details = Object.fromEntries(codes().map((code) => [code, {}]));
            const status = { ceph: { health: "HEALTH_WARN", details, lastChecked: cluster.world.now } };
            return [{ ...CEPH, metadata, status }];
        };
    }
    function respond(part, response) {
        const answer = cluster.answer.bind(cluster);
        cluster.answer = (request) => (request.path.includes(part) ? response : answer(request));
    }

    it("accept a warning from before the run, and are listed by the plan and by status", async () => {
        ceph(() => ["AUTH_INSECURE_CLIENT_KEY_TYPE"]);
        const listed = /Health check rook-ceph: 1 object; existing warnings: AUTH_INSECURE_CLIENT_KEY_TYPE/;
        expect(await cluster.reboot({ dryRun: true }), 0, [0, 0, 0], listed);
        expect(await cluster.reboot({ host: ["w1"], strict: true }), 0, [1, 0, 0]);
        const { inventory, facts } = observation();
        const health = querySucceeded(await cluster.ports.health.results());
        const report = statusReport({ inventory, facts: { ...facts, health } });
        assert.match(statusTable(report, noColours), /rook-ceph +CephCluster +1 +passes +AUTH_INSECURE/);
    });

    it("stop at a new warning, as do later runs until it is accepted", async () => {
        ceph(() => ["MON_DISK_LOW", ...(cluster.boots()[0] > 0 ? ["RECENT_CRASH"] : [])]);
        const pattern = /shop\/data has a new warning: RECENT_CRASH/;
        expect(await cluster.reboot(), 4, [1, 0, 0], pattern);
        expect(await cluster.resume(), 4, [1, 0, 0], pattern);
        const refused = await cluster.reboot();
        expect(refused, 4, [1, 0, 0], pattern);
        const acceptFaults = /--accept-faults ([\w-]+)/.exec(refused.text).slice(1);
        expect(await cluster.reboot({ host: ["w2"], acceptFaults }), 0, [1, 1, 0]);
    });

    it("explain how to accept a new warning, which a resumed run would wait for again", async () => {
        ceph(() => ["MON_DISK_LOW", ...(cluster.boots()[0] > 0 ? ["PG_NOT_SCRUBBED"] : [])]);
        const advice = /timed out .*PG_NOT_SCRUBBED.*--accept-faults ([\w-]+)/;
        const stopped = await cluster.reboot();
        expect(stopped, 4, [1, 0, 0], advice);
        expect(await cluster.reboot({ host: ["w2"], acceptFaults: advice.exec(stopped.text).slice(1) }), 0, [1, 1, 0]);
    });

    it("accept a fully replicated database that waits for user action, unless that state is new", async () => {
        const phaseOf = { data: () => "Waiting for user action", other: () => "Cluster in healthy state" };
        cluster.resources = () =>
            Object.entries(phaseOf).map(([name, phase]) => ({
                apiVersion: "postgresql.cnpg.io/v1",
                kind: "Cluster",
                metadata: { ...metadata, name },
                spec: { instances: 3 },
                status: { readyInstances: 3, phase: phase() },
            }));
        cluster.operator = () => cluster.boots()[1] > 0 && (phaseOf.other = phaseOf.data);
        expect(await cluster.reboot(), 4, [1, 1, 0], /shop\/other has a new warning: Waiting for user action/);
    });

    it("refuse a run if a namespace has no matching objects, unless that is allowed", async () => {
        ceph(() => ["RECENT_CRASH"]);
        respond("/namespaces/kafak/", list());
        for (const name of ["own", "rook-ceph"]) {
            cluster.world.inventory.healthChecks = [{ ...CEPH, name, namespace: "kafak", expression: "true" }];
            expect(await cluster.reboot(), 4, [0, 0, 0], /in namespace kafak does not exist.*allowEmpty/);
        }
        cluster.world.inventory.healthChecks[0].allowEmpty = true;
        expect(await cluster.reboot({ host: ["w1"] }), 0, [1, 0, 0], /rook-ceph: 0 objects/);
    });

    it("need no objects if they are built in and unchanged", async () => {
        ceph(() => []);
        respond("/objects", list());
        expect(await cluster.reboot({ dryRun: true }), 0, [0, 0, 0], /rook-ceph: 0 objects/);
        cluster.world.inventory.healthChecks = [{ name: "rook-ceph", kind: "CephClutser" }];
        expect(await cluster.reboot(), 4, [0, 0, 0], /CephClutser is not a kind/);
    });

    for (const part of ["/objects", CEPH.apiVersion])
        it(`refuse a run if ${part} cannot be read`, async () => {
            ceph(() => ["RECENT_CRASH"]);
            respond(part, refusal(403, "forbidden"));
            expect(await cluster.reboot(), 4, [0, 0, 0], /rook-ceph: CephCluster cannot be read/);
        });
});
