import assert from "node:assert/strict";
import { leavingInventory } from "../../../../../maintenance/actions/leave/affectedCluster";
import type { ClusterInventory } from "../../../../../model/inventory";
import { LeaveCluster } from "../../../../fakes/leaveCluster";
import { sampleInventory } from "../../../../fakes/sampleCluster";

/** The inventory that `pulumi up` has recorded by the time of the removal: without the host. */
function without(name: string): ClusterInventory {
    const { hosts, loadBalancers, ...rest } = sampleInventory();
    return {
        ...rest,
        hosts: hosts.filter((host) => host.name !== name),
        loadBalancers: loadBalancers.filter(({ host }) => host !== name),
    };
}

function inventoryForRemoval(recorded: ClusterInventory, name: string): ClusterInventory {
    const cluster = new LeaveCluster();
    return leavingInventory(recorded, {
        purpose: "leave",
        cluster: cluster.identity,
        host: cluster.host(name),
        controlPlanes: [],
        gone: false,
    });
}

describe("the inventory for a host removal", () => {
    it("contains the host again, but in no load balancer's backends", () => {
        const { hosts, loadBalancers } = inventoryForRemoval(without("w3"), "w3");
        assert.deepEqual(
            hosts.map(({ name }) => name).sort(),
            sampleInventory()
                .hosts.map(({ name }) => name)
                .sort(),
        );
        assert.equal(hosts.find(({ name }) => name === "w3")?.ingress, false);
        assert.deepEqual(loadBalancers, sampleInventory().loadBalancers);
    });

    it("configures a load balancer that is being removed like the others", () => {
        const { loadBalancers } = inventoryForRemoval(without("lb1"), "lb1");
        const [first, second] = [...loadBalancers].sort((a, b) => a.host.localeCompare(b.host));
        assert.deepEqual(first, { ...second, host: "lb1" });
    });

    it("has the etcd member of a control plane that is being removed, so that leadership is moved off it", () => {
        const sample = sampleInventory();
        const members = sample.etcd.members.filter(({ host }) => host !== "cp3");
        const { etcd } = inventoryForRemoval({ ...without("cp3"), etcd: { ...sample.etcd, members } }, "cp3");
        assert.deepEqual(etcd, sample.etcd);
    });

    it("has no member for a removed control plane with external etcd", () => {
        const etcd: ClusterInventory["etcd"] = { topology: "external", members: [] };
        assert.deepEqual(inventoryForRemoval({ ...without("cp3"), etcd }, "cp3").etcd, etcd);
    });

    it("has a replaced host in ingress rotation, because no load balancer knows its successor yet", () => {
        const host = new LeaveCluster().host("cp2");
        const successor = { address: "10.89.0.99", hasJoined: false };
        const recorded = { ...sampleInventory(), hosts: [{ ...host, ingress: true }] };
        const { hosts } = leavingInventory(recorded, {
            purpose: "leave",
            host,
            controlPlanes: [],
            gone: false,
            successor,
        });
        assert.equal(hosts[0]?.ingress, true);
    });

    it("has the host only once, even if the record still names it", () => {
        const { hosts } = inventoryForRemoval(sampleInventory(), "cp2");
        assert.equal(hosts.filter(({ name }) => name === "cp2").length, 1);
    });
});
