import assert from "node:assert/strict";
import { list, refusal, startRebootApi } from "./rebootApi";
import { rookLayout } from "../../../maintenance/drain/volumes/rookLayout";

const MANAGED = { namespace: "ceph", name: "rook-ceph-osd", isManaged: true };
const pod = (uid, app, place = {}) => {
    const labels = Object.entries(place).map(([level, name]) => [`topology-location-${level}`, name]);
    return { metadata: { uid, labels: { app, ...Object.fromEntries(labels) } } };
};
const PODS = [
    pod("0", "rook-ceph-osd", { zone: "a", rack: "r1", host: "w1" }),
    pod("1", "rook-ceph-osd", { zone: "a", rack: "r1", host: "w1" }),
    pod("2", "rook-ceph-osd", { zone: "a", rack: "r1", host: "w2" }),
    pod("3", "rook-ceph-osd", { zone: "a", rack: "r2", host: "w3" }),
    pod("4", "rook-ceph-osd", { zone: "b", rack: "r3", host: "w4" }),
    pod("mon", "rook-ceph-mon"),
    pod("crash", "rook-ceph-crashcollector"),
    pod("exporter", "rook-ceph-exporter"),
];
const pool = (failureDomain?) => ({ failureDomain, replicated: { size: 3 } });

/** @param specs by resource, the specs of its objects, or a response */
async function layoutOf(specs, budget = MANAGED) {
    const server = await startRebootApi(({ path }) => {
        if (path === "/api/v1/namespaces/ceph/pods") return list(...PODS);
        const found = specs[path.replace("/apis/ceph.rook.io/v1/namespaces/ceph/", "")] ?? refusal(404, "not found");
        return Array.isArray(found) ? list(...found.map((spec) => ({ spec }))) : found;
    });
    return rookLayout(server.reads, [budget]).finally(() => server.close());
}

async function domainsOf(specs, budget?) {
    const entries = Object.entries((await layoutOf(specs, budget)).domains);
    const domains = [...new Set(entries.map(([, domain]) => domain))];
    return domains.map((domain) => entries.flatMap(([uid, own]) => (own === domain ? uid : [])).join("")).join(" ");
}

describe("Rook's failure domains", () => {
    it("are at the lowest level that any pool uses", async () => {
        const cephblockpools = [pool("zone")];
        assert.equal(await domainsOf({ cephblockpools }), "0123 4");
        const cephfilesystems = [{ metadataPool: pool("zone"), dataPools: [pool("rack")] }];
        assert.equal(await domainsOf({ cephblockpools, cephfilesystems }), "012 3 4");
        const cephobjectstores = [{ dataPool: { erasureCoded: { dataChunks: 2 } } }];
        assert.equal(await domainsOf({ cephblockpools, cephobjectstores }), "01 2 3 4");
    });

    it("are hosts by default, and single OSDs at a level that they lack", async () => {
        assert.equal(await domainsOf({}), "01 2 3 4");
        assert.equal(await domainsOf({ cephblockpools: [pool("zone"), pool()] }), "01 2 3 4");
        assert.equal(await domainsOf({ cephblockpools: [pool("room")] }), "0 1 2 3 4");
    });

    it("ignore the empty pools of an object store that shares others", async () => {
        const cephobjectstores = [{ dataPool: { replicated: { size: 0 }, erasureCoded: { dataChunks: 0 } } }];
        assert.equal(await domainsOf({ cephblockpools: [pool("zone")], cephobjectstores }), "0123 4");
    });

    it("count only while Rook manages the PDBs of OSDs", async () => {
        const specs = { cephblockpools: [pool("zone")] };
        assert.equal(await domainsOf(specs, { ...MANAGED, name: "rook-ceph-osd-zone-b" }), "0123 4");
        assert.equal(await domainsOf(specs, { ...MANAGED, isManaged: undefined }), "");
        assert.equal(await domainsOf(specs, { ...MANAGED, name: "rook-ceph-mon-pdb" }), "");
    });

    it("are unknown if a kind of pool may not be listed", () =>
        assert.rejects(layoutOf({ cephblockpools: [pool("zone")], cephfilesystems: refusal(403, "forbidden") })));

    it("do not cover the daemons that hold no data", async () =>
        assert.deepEqual((await layoutOf({})).dataless, ["crash", "exporter"]));
});
