import assert from "node:assert/strict";
import { ordered } from "../../../../../maintenance/actions/upgrade/planUpgrade";
import { sampleInventory } from "../../../../fakes/sampleCluster";

describe("the order of an upgrade with databases", () => {
    /** The upgrade's host order. Each database is a list of nodes, with the primary's node first. */
    function order(...databases) {
        const inventory = sampleInventory();
        const pods = databases.flatMap((nodes, id) =>
            nodes.map((node) => ({ namespace: "db", owner: `Cluster/${id}`, uid: id + node, node, storage: true })),
        );
        const budgets = databases.map(([node], id) => ({ name: `${id}`, disruptionsAllowed: 0, pods: [id + node] }));
        const turns = inventory.hosts.slice(2).map((host) => ({ host, sequence: host.role }));
        const facts = { inventory, nodes: [], pods, singles: [], budgets, etcd: { leader: "cp2" }, addressOwners: [] };
        return ordered(turns, false, facts, { maxParallelWorkers: 1 })
            .flatMap(({ hosts }) => hosts)
            .join(" ");
    }

    it("upgrades the node with the most primaries last", () => {
        assert.equal(order(["w1", "w2"], ["w1", "w3"], ["w2", "w3"]), "cp1 cp3 cp2 w3 w2 w1");
    });

    it("upgrades a primary's control plane after the etcd leader", () => {
        assert.equal(order(["cp1", "cp2", "cp3"]), "cp3 cp2 cp1 w1 w2 w3");
    });

    it("ignores a database with one instance", () => {
        assert.equal(order(["w1"]), "cp1 cp3 cp2 w1 w2 w3");
    });
});
