import assert from "node:assert/strict";
import type { StoredHostState } from "../../../../../maintenance/adapters/host/storedHostState";
import { LeaveCluster } from "../../../../fakes/leaveCluster";
import { planRemoval } from "../../../../fakes/leaving";

/** A foreign host that was added to the configuration by mistake, and never joined this cluster. */
function never(name: string, storedState: Partial<StoredHostState>): LeaveCluster {
    const cluster = new LeaveCluster();
    cluster.nodes.delete(name);
    cluster.members?.delete(name);
    cluster.installed.delete(name);
    cluster.otherTraces.set(name, { found: ["/etc/kubernetes/kubelet.conf", "/var/lib/etcd/member"], ...storedState });
    return cluster;
}

describe("the removal of a host that does not belong to this cluster", () => {
    const foreign: readonly (readonly [
        what: string,
        storedState: (name: string) => Partial<StoredHostState>,
        expected: RegExp,
    ])[] = [
        [
            "without a marker",
            () => ({}),
            /kubelet\.conf, \/var\/lib\/etcd\/member are there, without the mark of cluster sample; nothing was done/,
        ],
        [
            "with the marker of another cluster",
            () => ({ mark: { cluster: "prod", host: "node7", founding: "ff" } }),
            /mark of cluster prod, host node7; nothing was done/,
        ],
        [
            "with the marker of another cluster of the same name",
            (name) => ({ mark: { cluster: "sample", host: name, founding: "ff" }, caHash: "sha256:ff" }),
            /founded as ff and not as this one; nothing was done/,
        ],
    ];
    for (const [what, storedState, expected] of foreign) {
        for (const name of ["w3", "cp3", "lb2"]) {
            it(`leaves it untouched ${what}, and reports that: ${name}`, async () => {
                const cluster = never(name, storedState(name));
                assert.deepEqual(await planRemoval(cluster, name), []);
                assert.equal(cluster.warnings.length, 1);
                assert.match(cluster.warnings[0] ?? "", expected);
            });
        }
    }

    it("leaves it untouched although an earlier version put files there", async () => {
        const cluster = never("w3", { found: ["/usr/local/lib/quorate/reset", "/var/lib/etcd/member"] });
        assert.deepEqual(await planRemoval(cluster, "w3", { old: true }), []);
        assert.match(
            cluster.warnings[0] ?? "",
            /quorate\/reset, \/var\/lib\/etcd\/member are there, and its CA is not/,
        );
    });

    it("deletes the Node that it had while it was the cluster's", async () => {
        const cluster = new LeaveCluster();
        cluster.otherTraces.set("w3", { mark: { cluster: "prod", host: "node7", founding: "ff" } });
        assert.deepEqual(await planRemoval(cluster, "w3"), ["gate-losses", "delete-node"]);
        assert.match(cluster.warnings[0] ?? "", /nothing was done on it/);
    });
});

describe("a host that an earlier version has set up", () => {
    it("is identified by the CA of the control plane that removes it", async () => {
        const cluster = new LeaveCluster();
        cluster.otherTraces.set("w3", { mark: undefined });
        assert.equal((await planRemoval(cluster, "w3", { old: true })).at(-1), "reset");
    });

    it("is identified as a load balancer by the control planes in its backends", async () => {
        const cluster = new LeaveCluster();
        cluster.otherTraces.set("lb1", { mark: undefined });
        assert.ok((await planRemoval(cluster, "lb1", { old: true })).includes("reset"));
    });

    it("is not removed while no control plane can identify it", async () => {
        const cluster = new LeaveCluster();
        cluster.otherTraces.set("w3", { mark: undefined });
        cluster.notServing.add("cp1").add("cp2").add("cp3");
        await assert.rejects(planRemoval(cluster, "w3", { old: true }), /bring a control plane's API server back/);
    });
});

describe("a host whose cluster has a new ID because its state was recreated", () => {
    it("stays untouched, whatever its CA, until an up has marked it again", async () => {
        const cluster = new LeaveCluster();
        cluster.otherTraces.set("w3", { mark: { cluster: "sample", host: "w3", founding: "ff" } });
        assert.deepEqual(await planRemoval(cluster, "w3"), ["gate-losses", "delete-node"]);
    });
});

describe("a control plane in the request that does not belong to this cluster", () => {
    const THEIRS = { cluster: "sample", host: "cp1", founding: "ff" };
    const marks: readonly (readonly [what: string, storedState: Partial<StoredHostState>])[] = [
        ["with another cluster's marker", { mark: THEIRS }],
        ["without a marker", { mark: undefined }],
    ];
    for (const [what, storedState] of marks) {
        it(`is not used, although it responds first: ${what}`, async () => {
            const cluster = new LeaveCluster();
            cluster.otherTraces.set("cp1", storedState);
            await planRemoval(cluster, "cp3");
            assert.deepEqual(cluster.reached?.through, ["cp2"]);
        });
    }

    it("blocks all changes if no other one serves, and is named", async () => {
        const cluster = new LeaveCluster();
        cluster.otherTraces.set("cp1", { mark: THEIRS });
        cluster.notServing.add("cp2").add("cp3");
        await assert.rejects(
            planRemoval(cluster, "w3"),
            /cp1 \(10\.89\.0\.21\) is not this cluster's: it carries the mark/,
        );
    });

    it("does not count as a destroyed cluster for a host that still belongs to this cluster", async () => {
        const cluster = new LeaveCluster();
        for (const name of ["cp1", "cp2", "cp3"]) cluster.otherTraces.set(name, { mark: { ...THEIRS, host: name } });
        await assert.rejects(planRemoval(cluster, "w3"), /cp1 .* is not this cluster's/);
        assert.ok(cluster.installed.has("w3"));
    });

    it("does not count as a destroyed cluster while it has no marker yet", async () => {
        const cluster = new LeaveCluster();
        for (const name of ["cp1", "cp2", "cp3"]) cluster.otherTraces.set(name, { mark: undefined });
        cluster.unreachable.add("w3");
        await assert.rejects(planRemoval(cluster, "w3"), /without the mark of cluster sample/);
    });

    it("counts as a destroyed cluster for a lost host, if other clusters have marked all control planes", async () => {
        const cluster = new LeaveCluster();
        for (const name of ["cp1", "cp2", "cp3"]) cluster.otherTraces.set(name, { mark: { ...THEIRS, host: name } });
        cluster.unreachable.add("w3");
        assert.deepEqual(await planRemoval(cluster, "w3"), []);
    });

    it("cannot identify an earlier version's host if quorate did not set it up as a control plane", async () => {
        const cluster = new LeaveCluster();
        cluster.otherTraces.set("w3", { mark: undefined, caHash: "sha256:ff" });
        cluster.otherTraces.set("cp1", { mark: undefined, caHash: "sha256:ff", joinedAs: [] });
        cluster.nodes.delete("w3");
        assert.deepEqual(await planRemoval(cluster, "w3", { old: true }), []);
    });

    it("cannot identify an earlier version's host if its marker names another host", async () => {
        const cluster = new LeaveCluster();
        cluster.otherTraces.set("w3", { mark: undefined, caHash: "sha256:ff" });
        cluster.otherTraces.set("cp1", { mark: { ...THEIRS, host: "node7" }, caHash: "sha256:ff" });
        cluster.nodes.delete("w3");
        assert.deepEqual(await planRemoval(cluster, "w3", { old: true }), []);
    });
});
