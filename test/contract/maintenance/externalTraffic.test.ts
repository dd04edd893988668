import assert from "node:assert/strict";
import { ingressCheck } from "../../../maintenance/adapters/proofs/ingressCheck";
import { continueRun } from "../../../maintenance/cli/commands/runResume";
import { REBOOT_W1 } from "../../unit/maintenance/actions/reboot/sampleRebootOptions";
import { WORKERS } from "./clusterInUse";
import { ClusterBehindNodePort, ClusterWithMetallb, NODE_PORT } from "./clusterWithTraffic";

describe("external traffic during a drain", function () {
    this.timeout(120_000);
    let cluster;
    afterEach(() => cluster.close());

    async function reboot(options, code, boots) {
        const result = await cluster.reboot(options);
        assert.deepEqual([result.code, cluster.boots()], [code, boots], result.text);
        assert.deepEqual(WORKERS.filter(cluster.isCordoned), []);
        return result.text;
    }
    const assertNoFailure = () => assert.deepEqual([...cluster.failures], []);

    describe("through HAProxy, to a Deployment behind a NodePort with externalTrafficPolicy: Local", () => {
        beforeEach(async () => (cluster = await new ClusterBehindNodePort().start()));
        const assertInRotation = () => assert.deepEqual(WORKERS.map(cluster.stateOf), ["ready", "ready", "ready"]);

        for (const nodes of [WORKERS, ["w2", "w3"], ["w1", "w1"]])
            for (const surge of [true, false])
                it(`fails no request with pods on ${nodes.join(", ")}, and surge ${surge}`, async () => {
                    cluster.deploy(nodes);
                    assert.doesNotMatch(await reboot({ surge }, 0, [1, 1, 1]), /timed out/);
                    assertNoFailure();
                    assertInRotation();
                });

        it("moves the traffic before it evicts the last pod with a PVC", async () => {
            const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "certificates" } }];
            cluster.deploy(["w1", "w1"], { spec: { volumes } });
            await reboot({ host: ["w1"] }, 0, [1, 0, 0]);
            assertNoFailure();
        });

        it("with --strict, drains no node whose pod network could not be verified afterwards", async () => {
            const pods = cluster.deploy(WORKERS);
            cluster.ports.hosts.podNetworkCheck = async () => ({
                passed: true,
                seen: "",
                whyInconclusive: "no probe pod",
            });
            const refusal = await reboot({ host: ["w1"], strict: true }, 4, [0, 0, 0]);
            assert.match(refusal, /no probe pod[^]*without --strict/);
            assert.deepEqual(cluster.endpoints(), pods);
            assertInRotation();
            assert.match(await reboot({ host: ["w1"] }, 0, [1, 0, 0]), /inconclusive: no probe pod/);
        });

        it("verifies a pod that waited for its node before the node gets requests", async () => {
            cluster.deploy(WORKERS, { pin: "selector", startSeconds: 10 });
            await reboot({}, 0, [1, 1, 1]);
            assert.deepEqual([...cluster.verified], WORKERS);
            assertNoFailure();
        });

        it("does not wait for a replica that was already unschedulable", async () => {
            cluster.deploy(["w1", "w2"]);
            cluster.world.hosts.get("w3").cordonedBy = "human";
            cluster.add("Deployment/edge", "surplus", undefined, { pin: "selector", home: "w3" });
            const { code, text } = await cluster.reboot({ host: ["w1"] });
            assert.equal(code, 0, text);
            assert.doesNotMatch(text, /timed out/);
            assertNoFailure();
        });

        it("treats a Deployment with a host port the same way", async () => {
            cluster.hasService = false;
            cluster.deploy(["w1", "w3"], { spec: { containers: [{ ports: [{ hostPort: NODE_PORT }] }] } });
            await reboot({ host: ["w1"] }, 0, [1, 0, 0]);
            assertNoFailure();
        });

        it("keeps a single replica in rotation until a surge has replaced it", async () => {
            cluster.deploy(["w1"]);
            await reboot({ host: ["w1"], surge: true }, 0, [1, 0, 0]);
            assertNoFailure();
        });

        for (const pin of [undefined, "selector"])
            it(`completes with a single ${pin ? "bound" : "movable"} replica`, async () => {
                cluster.deploy(["w1"], { pin });
                await reboot({ host: ["w1"], surge: false }, 0, [1, 0, 0]);
                assertInRotation();
            });

        it("rolls back instead of evicting the last pod that the load balancers reach", async () => {
            cluster.deploy(["w1", "w1"]);
            cluster.firewalled = ["w2"];
            assert.match(
                await reboot({}, 4, [0, 0, 0]),
                /backend ingress-http has a ready pod on another node, but only w1/,
            );
            assertNoFailure();
        });

        it("takes back the only pod that the load balancers reach, although its replacement is ready", async () => {
            const pods = cluster.deploy(["w1"]);
            cluster.firewalled = ["w2"];
            assert.match(await reboot({ surge: true }, 4, [0, 0, 0]), /has a ready pod on another node, but only w1/);
            assert.deepEqual(
                [cluster.pods.filter(({ owner }) => owner === pods[0].owner), cluster.removed],
                [pods, []],
            );
            assertNoFailure();
        });

        it("with --policy force, waits only once for traffic that does not move", async () => {
            const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "certificates" } }];
            cluster.deploy(["w1", "w1"], { spec: { volumes } });
            cluster.firewalled = ["w2", "w3"];
            const { text } = await cluster.reboot({ host: ["w1"], policy: "force", verbose: true });
            const phases = text.split(/^w1: (?!waiting)/m);
            assert.equal(phases.filter((lines) => lines.includes("no other node serves")).length, 1, text);
        });

        it("rolls back a host whose pod has already moved", async () => {
            cluster.deploy(["w1", "w3"]);
            cluster.add("StatefulSet/db", "db-0", "w1");
            cluster.webhook = ({ name }) => name === "db-0" && "not now";
            assert.match(await reboot({ host: ["w1"] }, 4, [0, 0, 0]), /w1: rolled back/);
            assertNoFailure();
            assertInRotation();
        });

        it("aborts a run that stopped after the reboot", async () => {
            cluster.deploy(WORKERS);
            let passed = false;
            cluster.ports.hosts.podNetworkCheck = async () => ({
                passed: passed || cluster.boots()[0] === 0,
                seen: "no route",
            });
            await cluster.reboot();
            assert.ok(cluster.isCordoned("w1"));
            passed = true;
            const { code, text } = await cluster.command((session, io) => continueRun(session, "abort", REBOOT_W1, io));
            assert.deepEqual([code, cluster.isCordoned("w1")], [0, false], text);
            assertNoFailure();
            assertInRotation();
        });

        for (const [what, nodes, owner, policy] of [
            ["that has a pod", WORKERS, "Deployment/edge", "Local"],
            ["of a DaemonSet", ["w1", "w2"], "DaemonSet/edge", "Local"],
            ["with externalTrafficPolicy: Cluster", ["w1", "w2"], "Deployment/edge", "Cluster"],
        ])
            it(`still refuses a server ${what} and is down`, async () => {
                Object.assign(cluster, { policy, firewalled: ["w3"] }).deploy(nodes, {}, owner);
                assert.match(await reboot({}, 4, [0, 0, 0]), /server ingress-http\/w3 is down/);
            });

        it("probes, and compares with, only hosts that have a ready pod", async () => {
            const [second] = cluster.deploy(["w2", "w3"]);
            async function probed(host) {
                let script = "";
                const exec = async (_, command) => ((script = command), { code: 0, stdout: "", stderr: "" });
                const options = { inventory: cluster.world.inventory, api: cluster.server.api };
                const { passed } = await ingressCheck({ exec }, options, host);
                return [passed, ...(/prove \S+\.(\d+):\S+ \S+\.(\d+):/.exec(script)?.slice(1) ?? [])];
            }
            assert.deepEqual(await probed("w1"), [true]);
            assert.deepEqual(await probed("w3"), [false, "33", "32"]);
            second.isBroken = true;
            assert.deepEqual(await probed("w3"), [false, "33", "33"]);
        });
    });

    describe("through MetalLB in layer 2 mode", () => {
        beforeEach(async () => (cluster = await new ClusterWithMetallb().start()));

        for (const [policy, nodes] of [
            ["Cluster", ["w2", "w3"]],
            ["Local", ["w1", "w2"]],
            ["Local", ["w1", "w1"]],
        ])
            it(`moves the address first, with the policy ${policy} and pods on ${nodes.join(", ")}`, async () => {
                Object.assign(cluster, { policy }).deploy(nodes);
                assert.doesNotMatch(await reboot({}, 0, [1, 1, 1]), /timed out/);
                assertNoFailure();
                assert.deepEqual(WORKERS.filter(cluster.isExcluded), []);
            });

        it("keeps announcing a single replica until a surge has replaced it", async () => {
            cluster.deploy(["w1"]);
            await reboot({ host: ["w1"], surge: true }, 0, [1, 0, 0]);
            assertNoFailure();
        });

        for (const [what, restrict] of Object.entries({
            "that the advertisement selects": () => (cluster.advertised = ["w1"]),
            "with a ready speaker": () => cluster.speakers.slice(1).forEach((pod) => (pod.isBroken = true)),
        }))
            it(`excludes the only node ${what} after its drain, with a warning`, async () => {
                Object.assign(cluster, { policy: "Cluster" }).deploy(["w1", "w2"]);
                restrict();
                cluster.webhook = () => cluster.isExcluded("w1") && "excluded too early";
                const text = await reboot({ host: ["w1"] }, 0, [1, 0, 0]);
                assert.match(text, /no other node can serve Service shop\/edge while w1 is down/);
            });

        it("warns about speakers that ignore the label", async () => {
            Object.assign(cluster, { ignoresLabel: true }).deploy(["w1", "w2"]);
            const text = await reboot({ host: ["w1"] }, 0, [1, 0, 0]);
            assert.match(text, /w1 announces Service shop\/edge; check .*--ignore-exclude-lb/);
        });

        it("keeps the label while the speaker is not ready after the reboot", async () => {
            cluster.deploy(["w1", "w2"]);
            cluster.operator = () => (cluster.speakers[0].isBroken = cluster.boots()[0] > 0);
            await cluster.reboot();
            assert.deepEqual([cluster.boots(), cluster.isExcluded("w1")], [[1, 0, 0], true]);
        });
    });
});
