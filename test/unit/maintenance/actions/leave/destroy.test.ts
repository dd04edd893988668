import assert from "node:assert/strict";
import { destroy } from "../../../../../maintenance/actions/leave/destroy";
import { UnreachableError } from "../../../../../maintenance/adapters/ssh/remote";
import { exitCodeOf } from "../../../../../maintenance/base/exitCodes";
import { StopRequest } from "../../../../../maintenance/base/stopRequest";
import type { DestroyRequest } from "../../../../../model/leaveRequest";
import { fakeIo } from "../../../../fakes/fakeIo";
import { LeaveCluster } from "../../../../fakes/leaveCluster";
import { sampleInventory } from "../../../../fakes/sampleCluster";

const HOSTS = sampleInventory().hosts.map(({ name }) => name);

/** Destroys the cluster, and records the warnings in the fake. */
async function runDestroy(request: DestroyRequest, cluster: LeaveCluster, lost = ""): Promise<void> {
    const write = (text: string) =>
        cluster.warnings.push(...(/^quorate: warning: (?!this run has no)(.*)/.exec(text)?.slice(1) ?? []));
    const { io } = fakeIo({
        environment: { XDG_STATE_HOME: "/dev/null", QUORATE_LOST_HOSTS: lost },
        stderr: { write },
    });
    await destroy(request, cluster.teardown, { io, stop: new StopRequest() });
}

function destroyCluster(cluster: LeaveCluster, { old = false, lost = "" } = {}): Promise<void> {
    const hosts = HOSTS.map((name) => cluster.host(name));
    return runDestroy({ purpose: "destroy", hosts, ...(!old && { cluster: cluster.identity }) }, cluster, lost);
}

/** Asserts that the teardown is refused before any change, and returns the hosts that it advises to give up. */
async function advisedAsLost(destroying: Promise<void>, cluster: LeaveCluster): Promise<string> {
    const error = await destroying.then(
        () => assert.fail("it was not refused"),
        (thrown) => thrown,
    );
    assert.deepEqual([exitCodeOf(error), cluster.changes], [4, []], error.message);
    assert.doesNotMatch(error.message, /pulumi destroy`/, "pasted, it would destroy whichever stack is selected");
    return /the same command with `QUORATE_LOST_HOSTS=(\S+)`/.exec(error.message)![1]!;
}

describe("destroying a cluster", () => {
    it("resets every host, load balancers last, with no drain and no gate", async () => {
        const cluster = new LeaveCluster();
        cluster.members = undefined;
        await destroyCluster(cluster);
        assert.equal(cluster.installed.size, 0);
        assert.deepEqual(
            cluster.changes.slice(0, 6).sort(),
            ["cp1", "cp2", "cp3", "w1", "w2", "w3"].map((name) => `reset ${name}`),
        );
        assert.deepEqual(cluster.changes.slice(6).sort(), [
            "reset lb1",
            "reset lb2",
            "stop keepalived of lb1",
            "stop keepalived of lb2",
        ]);
    });

    it("explains how to reset a worker that is out of service", async () => {
        const cluster = new LeaveCluster();
        const hosts = [cluster.host("cp1")];
        const request = { purpose: "destroy", hosts, cluster: cluster.identity, outOfService: ["w3"] };
        await runDestroy(request, cluster, await advisedAsLost(runDestroy(request, cluster), cluster));
        assert.match(cluster.warnings.join(), /^w3: out of service; given up; .*quorate\/reset on it$/);
    });

    for (const old of [false, true])
        it(`is refused while no host is reachable, until they are given up${old ? ": an earlier request" : ""}`, async () => {
            const cluster = new LeaveCluster();
            HOSTS.forEach((name) => cluster.unreachable.add(name));
            const lost = await advisedAsLost(destroyCluster(cluster, { old }), cluster);
            assert.deepEqual(lost.split(",").sort(), HOSTS.toSorted());
            await destroyCluster(cluster, { old, lost });
        });

    it("resets a host that was given up but is reachable", async () => {
        const cluster = new LeaveCluster();
        await destroyCluster(cluster, { lost: "w1" });
        assert.equal(cluster.installed.size, 0);
    });

    it("fails if a host becomes unreachable during its reset", async () => {
        const cluster = new LeaveCluster();
        const { reset } = cluster.teardown;
        cluster.teardown.reset = (host, mark) =>
            host.name === "w2" ? Promise.reject(new UnreachableError("w2", "no route")) : reset(host, mark);
        await assert.rejects(destroyCluster(cluster), /`QUORATE_LOST_HOSTS=w2`/);
    });

    it("skips hosts that are gone or are other machines only once each is given up", async () => {
        const cluster = new LeaveCluster();
        cluster.unreachable.add("w1");
        cluster.otherKey.add("lb2");
        const lost = await advisedAsLost(destroyCluster(cluster, { lost: "w1" }), cluster);
        cluster.warnings.length = 0;
        await destroyCluster(cluster, { lost });
        assert.deepEqual([...cluster.installed].sort(), ["lb2", "w1"]);
        assert.deepEqual(cluster.warnings.map((line) => line.split("; if")[0]).sort(), [
            "lb2: host key mismatch at 10.89.0.12:22; given up",
            "w1: cannot connect to SSH at 10.89.0.31:22; given up",
        ]);
    });

    it("resets all other hosts, then fails, if a reachable host cannot be reset", async () => {
        const cluster = new LeaveCluster();
        cluster.failAt = "reset w2";
        await assert.rejects(
            destroyCluster(cluster),
            /^Error: test: reset w2 was interrupted\nexpected every host to be reset/,
        );
        assert.deepEqual([...cluster.installed], ["w2"]);
        await destroyCluster(cluster);
        assert.equal(cluster.installed.size, 0);
    });

    it("is finished by the next attempt, wherever the first one was interrupted", async () => {
        const undisturbed = new LeaveCluster();
        await destroyCluster(undisturbed);
        for (const change of undisturbed.changes) {
            const cluster = new LeaveCluster();
            cluster.failAt = change;
            await assert.rejects(destroyCluster(cluster));
            await destroyCluster(cluster);
            assert.equal(cluster.installed.size, 0, change);
        }
    });

    it("leaves other clusters' hosts alone, and names their owner", async () => {
        const cluster = new LeaveCluster();
        cluster.otherTraces.set("w1", { mark: { cluster: "prod", host: "node7", founding: "ff" } });
        cluster.otherTraces.set("w2", { mark: undefined });
        cluster.otherTraces.set("lb1", { mark: { cluster: "sample", host: "lb9", founding: "ff" } });
        await destroyCluster(cluster);
        assert.deepEqual([...cluster.installed].sort(), ["lb1", "w1", "w2"]);
        assert.ok(!cluster.changes.some((change) => /(w1|w2|lb1)$/.test(change)), cluster.changes.join(", "));
        assert.deepEqual(cluster.warnings.sort(), [
            "lb1 (10.89.0.11) is not this cluster's: it carries the mark of cluster sample, host lb9; nothing was done on it",
            "w1 (10.89.0.31) is not this cluster's: it carries the mark of cluster prod, host node7; nothing was done on it",
            "w2 (10.89.0.32) is not this cluster's: /etc/kubernetes/kubelet.conf is there, without the mark of cluster sample; nothing was done on it",
        ]);
    });

    it("leaves another cluster of the same name alone, although its hosts share a CA", async () => {
        const cluster = new LeaveCluster();
        for (const name of HOSTS)
            cluster.otherTraces.set(name, { mark: { cluster: "sample", host: name, founding: "ff" } });
        await destroyCluster(cluster);
        assert.deepEqual(cluster.changes, []);
        assert.equal(cluster.warnings.length, HOSTS.length);
        assert.match(cluster.warnings[0] ?? "", /founded as ff and not as this one; nothing was done/);
    });

    it("does not match a marker without a cluster ID just because the request has none either", async () => {
        const cluster = new LeaveCluster();
        cluster.otherTraces.set("w1", { mark: { cluster: "sample", host: "w1", founding: "" } });
        const identity = { ...cluster.identity, foundingId: "" };
        await runDestroy({ purpose: "destroy", hosts: [cluster.host("w1")], cluster: identity }, cluster);
        assert.deepEqual(cluster.changes, []);
    });

    it("passes the cluster's name and ID to each reset", async () => {
        const cluster = new LeaveCluster();
        await destroyCluster(cluster);
        assert.deepEqual([...new Set(cluster.resetMarkers)], [cluster.identity]);
    });

    it("leaves hosts alone that a later cluster has marked since an earlier version wrote the request", async () => {
        const cluster = new LeaveCluster();
        for (const name of HOSTS)
            cluster.otherTraces.set(name, { mark: { cluster: "prod", host: name, founding: "ff" } });
        await destroyCluster(cluster, { old: true });
        assert.deepEqual(cluster.changes, []);
    });

    it("recognizes a host that was marked after the request by the CA of unmarked control planes", async () => {
        const cluster = new LeaveCluster();
        for (const name of ["cp1", "cp2", "lb1"]) cluster.otherTraces.set(name, { mark: undefined });
        await destroyCluster(cluster, { old: true });
        assert.deepEqual([...cluster.installed], []);
    });

    it("recognizes an earlier version's hosts by the control planes' majority CA, and load balancers by their servers", async () => {
        const cluster = new LeaveCluster();
        for (const name of HOSTS) cluster.otherTraces.set(name, { mark: undefined });
        cluster.otherTraces.set("cp3", { mark: undefined, caHash: "sha256:ff" });
        cluster.otherTraces.set("lb2", { mark: undefined, servers: ["10.1.1.1"] });
        await destroyCluster(cluster, { old: true });
        assert.deepEqual([...cluster.installed].sort(), ["cp3", "lb2"]);
    });

    it("does not reset another cluster's single control plane, even if an earlier version put its reset script there", async () => {
        const cluster = new LeaveCluster();
        const found = ["/usr/local/lib/quorate/reset", "/etc/kubernetes/kubelet.conf", "/etc/kubernetes/pki/ca.key"];
        cluster.otherTraces.set("cp1", { mark: undefined, caHash: "sha256:ff", joinedAs: [], found });
        await runDestroy({ purpose: "destroy", hosts: [cluster.host("cp1")] }, cluster, "cp1");
        assert.deepEqual(cluster.changes, []);
        assert.match(cluster.warnings[0] ?? "", /no control plane could tell this cluster's CA; given up/);
    });

    it("resets the single control plane that an earlier version bootstrapped", async () => {
        const cluster = new LeaveCluster();
        cluster.otherTraces.set("cp1", { mark: undefined });
        await runDestroy({ purpose: "destroy", hosts: [cluster.host("cp1")] }, cluster);
        assert.deepEqual(cluster.changes, ["reset cp1"]);
    });

    it("does not reset a host that has the cluster's CA but never joined it in its role", async () => {
        const cluster = new LeaveCluster();
        for (const name of HOSTS) cluster.otherTraces.set(name, { mark: undefined });
        cluster.otherTraces.set("w1", { mark: undefined, joinedAs: [] });
        cluster.otherTraces.set("cp3", { mark: undefined, joinedAs: ["worker"] });
        await destroyCluster(cluster, { old: true });
        assert.deepEqual([...cluster.installed].sort(), ["cp3", "w1"]);
        assert.match(cluster.warnings.join("\n"), /w1 .* quorate has not made it a worker; nothing was done/);
    });

    it("does not reset an earlier version's host on the evidence of one control plane of three", async () => {
        const cluster = new LeaveCluster();
        for (const name of HOSTS) cluster.otherTraces.set(name, { mark: undefined });
        cluster.unreachable.add("cp1").add("cp2");
        const lost = await advisedAsLost(destroyCluster(cluster, { old: true, lost: "cp1,cp2" }), cluster);
        assert.equal(lost, "cp1,cp2,cp3,w1,w2,w3");
        await destroyCluster(cluster, { old: true, lost });
        assert.deepEqual([...cluster.changes].sort(), [
            ...["reset lb1", "reset lb2", "stop keepalived of lb1", "stop keepalived of lb2"],
        ]);
    });
});
