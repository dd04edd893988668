import assert from "node:assert/strict";
import { batches } from "../../../../../maintenance/checks/disruption/batches";
import { inventoryWithWorkers } from "../../../../fakes/largeCluster";
import { sampleDisruptionFacts, sampleNode, samplePod } from "../../checks/disruption/sampleDisruptionFacts";

const WORKERS = ["w1", "w2", "w3"];
const pod = (node, owner, change = {}) => ({
    ...samplePod(node, `${owner.split("/")[1]}-${node}`, { owner, storage: true }),
    isBound: true,
    ...change,
});
const pdb = (pods, disruptionsAllowed, elsewhere = 3) => ({
    namespace: "shop",
    name: pods[0].name,
    disruptionsAllowed,
    pods: [...pods.map(({ uid }) => uid), ...Array.from({ length: elsewhere }, (_, index) => `other-${index}`)],
});
const replicas = (owner, change = {}) => WORKERS.map((node) => pod(node, owner, change));
const osds = WORKERS.map((node) => pod(node, `Deployment/osd-${node}`));
const layout = (domainOf, dataless = []) => ({
    domains: Object.fromEntries(osds.map(({ uid, node }) => [uid, domainOf(node)])),
    dataless,
});

/**
 * The planned batches of w1 to w3.
 * @param zones the zones of w1 to w4
 */
function batchesOf(pods, more = {}, zones = "aaaa") {
    const facts = sampleDisruptionFacts(
        {
            nodes: [...WORKERS, "w4"].map((name, index) => sampleNode(name, { zone: zones[index] })),
            pods,
            obstacles: pods
                .filter(({ isBound }) => isBound)
                .map(({ namespace, name, node }) => ({ pod: `${namespace}/${name}`, node, isBound: true })),
            blocked: pods.filter(({ isBlocked }) => isBlocked).map((each) => ({ pod: each, budget: "", reason: "" })),
            ...more,
        },
        inventoryWithWorkers(4),
    );
    return batches(WORKERS, facts, { maxParallelWorkers: 3, runId: "" })
        .map(({ hosts }) => hosts)
        .map((batch) => batch.join("+"))
        .join(" ");
}

describe("hosts with storage in one zone", () => {
    it("are batched as far as the PDB of their bound pods allows", () => {
        const db = replicas("StatefulSet/db");
        assert.equal(batchesOf(db, { budgets: [pdb(db, 3)] }), "w1+w2+w3");
        assert.equal(batchesOf(db, { budgets: [pdb(db, 2)] }), "w1+w2 w3");
        assert.equal(batchesOf(db, { budgets: [pdb(db, 1)] }), "w1 w2 w3");
    });

    it("are never batched with all replicas, even if the PDB allows that", () => {
        const db = replicas("StatefulSet/db");
        assert.equal(batchesOf(db, { budgets: [pdb(db, 3, 0)] }), "w1+w2 w3");
    });

    it("are not batched without a PDB, even if each replica has a separate owner or PDB", () => {
        const db = replicas("StatefulSet/db");
        assert.equal(batchesOf(db), "w1 w2 w3");
        assert.equal(batchesOf(osds), "w1 w2 w3");
        assert.equal(batchesOf(db, { budgets: db.map((each) => pdb([each], 1)) }), "w1 w2 w3");
        const roles = WORKERS.map((node) => pod(node, `StatefulSet/db-${node}`));
        assert.equal(batchesOf(roles, { budgets: roles.map((each) => pdb([each], 1, 0)) }), "w1 w2 w3");
    });

    it("are batched if their bound pods are in different namespaces", () =>
        assert.equal(batchesOf(WORKERS.map((node) => pod(node, "StatefulSet/db", { namespace: node }))), "w1+w2+w3"));

    it("are not batched with bound pods of one custom resource", () => {
        const db = replicas("Cluster.postgresql.cnpg.io/db");
        assert.equal(batchesOf(db, { budgets: [pdb(db, 3)] }), "w1 w2 w3");
    });

    it("are not batched under PDBs that block until the cordon, as Longhorn's do", () => {
        const managers = WORKERS.map((node) =>
            pod(node, `InstanceManager.longhorn.io/${node}`, { isBound: false, isBlocked: true, storage: false }),
        );
        assert.equal(batchesOf(managers, { budgets: managers.map((each) => pdb([each], 0, 0)) }), "w1 w2 w3");
    });

    it("keep replicas without a PDB apart, even if their volumes have another node in the zone", () => {
        const db = replicas("StatefulSet/db", { isBound: false });
        assert.equal(batchesOf(db), "w1 w2 w3");
        assert.equal(batchesOf(db, {}, "aaab"), "w1 w2 w3");
    });

    it("are batched within one of Rook's failure domains", () => {
        const rook = (domainOf, budgets = [pdb(osds, 1)]) =>
            batchesOf(osds, { budgets, storageLayout: layout(domainOf) });
        const rack = (node) => (node === "w2" ? "r2" : "r1");
        assert.equal(
            rook(() => "a"),
            "w1+w2+w3",
        );
        assert.equal(
            rook((node) => node),
            "w1 w2 w3",
        );
        assert.equal(rook(rack), "w1+w3 w2");
        assert.equal(rook(rack, [pdb([osds[1]], 0, 0)]), "w1+w3 w2", "while r1 has no PDB");
    });

    it("keep Rook's monitors apart, but not its crash collectors", () => {
        const monitors = ["w1", "w2"].map((node) => pod(node, `Deployment/mon-${node}`));
        const collectors = WORKERS.map((node) => pod(node, `Deployment/crash-${node}`));
        const storageLayout = layout(
            () => "a",
            collectors.map(({ uid }) => uid),
        );
        const budgets = [pdb(osds, 1), pdb(monitors, 1, 1)];
        assert.equal(batchesOf([...osds, ...monitors, ...collectors], { budgets, storageLayout }), "w1+w3 w2");
    });
});

describe("hosts with storage and without a zone", () => {
    it("are not batched, whatever their PDB allows", () => {
        const db = replicas("StatefulSet/db");
        assert.equal(batchesOf(db, { budgets: [pdb(db, 3)] }, ""), "w1 w2 w3");
    });
});
