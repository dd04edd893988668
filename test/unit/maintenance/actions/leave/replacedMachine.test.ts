import assert from "node:assert/strict";
import { hostState } from "../../../../../maintenance/actions/leave/hostState";
import { HostKeyError } from "../../../../../maintenance/adapters/ssh/remote";
import { LeaveCluster } from "../../../../fakes/leaveCluster";
import { planRemoval } from "../../../../fakes/leaving";

const DEAD_CONTROL_PLANE = [
    "gate",
    "gate-losses",
    "move-leader",
    "gate-again",
    "remove-member",
    "move-leases",
    "delete-node",
];

describe("a removed host whose address now belongs to another machine", () => {
    const newcomers = {
        "with another key": (cluster: LeaveCluster, name: string) => cluster.otherKey.add(name),
        "with the same key": (cluster: LeaveCluster, name: string) =>
            cluster.otherTraces.set(name, {
                mark: { cluster: "sample", host: "new", founding: cluster.identity.foundingId },
            }),
    };
    for (const [how, takeAddress] of Object.entries(newcomers)) {
        const clusterWithReplaced = (name: string) => {
            const cluster = new LeaveCluster();
            takeAddress(cluster, name);
            cluster.notReady.add(name);
            return cluster;
        };

        it(`${how} is removed as a dead host, and the new machine is not contacted for it`, async () => {
            for (const old of [false, true]) {
                const cluster = clusterWithReplaced("w3");
                assert.deepEqual(await planRemoval(cluster, "w3", { old }), ["gate-losses", "delete-node"]);
                assert.equal(cluster.reached?.isOurs, false);
                assert.deepEqual(await planRemoval(clusterWithReplaced("cp3"), "cp3", { old }), DEAD_CONTROL_PLANE);
                assert.deepEqual(await planRemoval(clusterWithReplaced("lb2"), "lb2", { old }), []);
            }
        });

        it(`${how} is refused while its kubelet reports`, async () => {
            const cluster = clusterWithReplaced("w3");
            cluster.notReady.clear();
            await assert.rejects(planRemoval(cluster, "w3"), /w3 is unreachable over SSH, but its kubelet reports/);
        });

        it(`${how} leaves the new machine's etcd member alone`, async () => {
            const cluster = clusterWithReplaced("cp3");
            cluster.memberNames.set("cp3", "new");
            assert.deepEqual(await planRemoval(cluster, "cp3"), ["gate-losses", "move-leases", "delete-node"]);
        });
    }

    it("is not inferred from a changed host key of the bastion", async () => {
        const cluster = new LeaveCluster();
        const request = { purpose: "leave" as const, host: cluster.host("lb2"), controlPlanes: [], gone: false };
        const storedState = () => Promise.reject(new HostKeyError("bastion jump", "host key mismatch"));
        await assert.rejects(hostState(request, undefined, storedState, cluster.progress), HostKeyError);
    });
});

describe("a host that is replaced by a machine with the same name and another address", () => {
    const fresh = { address: "10.89.0.99", hasJoined: false };
    const joined = { ...fresh, hasJoined: true };

    it("is taken out of ingress rotation, drained and reset while it still runs", async () => {
        for (const name of ["w3", "cp3"]) {
            const phases = await planRemoval(new LeaveCluster(), name, { successor: fresh });
            const usual = await planRemoval(new LeaveCluster(), name);
            assert.deepEqual(phases, usual.toSpliced(usual.indexOf("cordon"), 0, "withdraw-ingress"));
        }
    });

    it("does not mistake its successor's Node for its own in a rerun", async () => {
        for (const oldHost of ["reset", "deleted"]) {
            const cluster = new LeaveCluster();
            cluster.nodeAddresses.set("w3", joined.address);
            if (oldHost === "reset") cluster.installed.delete("w3");
            else cluster.unreachable.add("w3");
            assert.deepEqual(await planRemoval(cluster, "w3", { successor: joined }), []);
        }
    });

    it("is refused if an unfinished update has joined a third machine under that name", async () => {
        const cluster = new LeaveCluster();
        cluster.nodeAddresses.set("w3", "10.89.0.98");
        cluster.installed.delete("w3");
        await assert.rejects(planRemoval(cluster, "w3", { successor: fresh }), /its node is at 10\.89\.0\.98/);
    });

    it("is refused if it is the same machine, whether or not it still has its previous address", async () => {
        for (const name of ["w3", "cp3", "lb2"])
            await assert.rejects(
                planRemoval(new LeaveCluster(), name, { successor: joined }),
                /cannot change its address/,
            );
        const cluster = new LeaveCluster();
        cluster.unreachable.add("cp3");
        cluster.notReady.add("cp3");
        await assert.rejects(planRemoval(cluster, "cp3", { successor: joined }), /cannot change its address/);
    });
});
