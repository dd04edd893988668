import assert from "node:assert/strict";
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { ClusterInUse, WORKERS } from "./clusterInUse";
import { refusal } from "./rebootApi";

describe("a fault that a run has caused", () => {
    let cluster;
    beforeEach(async () => (cluster = await new ClusterInUse().start()));
    afterEach(() => cluster.close());

    /** One pod on each worker, which breaks when its host reboots. */
    function fragile(owner = "Deployment/app-*") {
        const pods = WORKERS.map((node) =>
            cluster.add(owner.replace("*", node), `pod-${node}`, node, { pin: "selector" }),
        );
        cluster.operator = () => pods.forEach((pod) => (pod.isBroken = cluster.world.hosts.get(pod.home).boots > 0));
        return pods;
    }

    /** Runs without the journals of earlier runs, as on another machine. */
    async function reboot(options, code, boots) {
        for (const name of readdirSync(cluster.folder)) rmSync(join(cluster.folder, name), { recursive: true });
        const result = await cluster.reboot(options);
        assert.deepEqual([result.code, cluster.boots()], [code, boots], result.text);
        return result.text;
    }
    const advisedOptions = (text) => ({ acceptFaults: /`--accept-faults (\S+)`/.exec(text)[1].split(",") });
    const unlock = () => (cluster.world.lease = undefined);

    for (const owner of ["Deployment/app-*", "StatefulSet/app", "Database/app"])
        it(`stops every later run, whichever nodes it selects: ${owner}`, async () => {
            fragile(owner);
            await reboot({}, 4, [1, 0, 0]);
            for (const options of [{}, { host: ["w3"] }, { policy: "force" }, { dryRun: true }])
                assert.match(await reboot(options, 4, [1, 0, 0]), /refused: not recovered since run \S+: .* shop\/app/);
        });

    it("can be accepted as the refusal advises, without accepting the next run's fault", async () => {
        fragile();
        await reboot({}, 4, [1, 0, 0]);
        const accept = advisedOptions(await reboot({}, 4, [1, 0, 0]));
        await reboot({ ...accept, dryRun: true }, 0, [1, 0, 0]);
        await reboot({}, 4, [1, 0, 0]);
        await reboot({ ...accept, host: ["w2"] }, 4, [1, 1, 0]);
        await reboot({ ...accept, host: ["w3"] }, 4, [1, 1, 0]);
        assert.doesNotMatch(await reboot({ host: ["w3"] }, 4, [1, 1, 0]), /app-w1/);
    });

    it("is cleared once it is fixed, so that a later fault is only a warning", async () => {
        const [pod] = fragile();
        await reboot({}, 4, [1, 0, 0]);
        cluster.operator = () => undefined;
        pod.isBroken = false;
        await reboot({}, 0, [2, 1, 1]);
        assert.equal(cluster.faultRecord, undefined);
        pod.isBroken = true;
        await reboot({}, 0, [3, 2, 2]);
        assert.equal(cluster.faultRecord, undefined);
    });

    it("does not block the reboot of a load balancer, and stays recorded afterwards", async () => {
        fragile();
        await reboot({}, 4, [1, 0, 0]);
        await reboot({ role: ["load-balancer"] }, 0, [1, 0, 0]);
        await reboot({}, 4, [1, 0, 0]);
    });

    it("includes an unscheduled replacement pod, after a forced run that succeeded", async () => {
        const pod = cluster.add("Deployment/web", "web", "w1");
        cluster.webhook = (_, isDryRun) => void (isDryRun || (cluster.schedule = () => undefined));
        await reboot({ host: ["w1"], policy: "force" }, 0, [1, 0, 0]);
        assert.equal(pod.node, undefined);
        assert.match(await reboot({ host: ["w2"] }, 4, [1, 0, 0]), /not recovered .*shop\/web has 0 of 1/);
    });

    function cleanUpByHand() {
        unlock();
        cluster.world.hosts.get("w1").cordonedBy = undefined;
        cluster.nodes.w1.annotations = {};
        for (const server of cluster.world.ingress.keys()) cluster.world.ingress.set(server, "ready");
    }

    it("includes a DaemonSet's pod, after a run that never finished", async () => {
        fragile("DaemonSet/agent");
        await reboot({}, 1, [1, 0, 0]);
        cleanUpByHand();
        assert.match(await reboot({}, 4, [1, 0, 0]), /not recovered .*pod-w1/);
    });

    it("includes lost connectivity of a node on an operator-managed pod network", async () => {
        const { world, ports } = cluster;
        world.inventory = { ...world.inventory, network: { ...world.inventory.network, mode: "none" } };
        ports.hosts.reachable = async () => ({ pods: [], silentNodes: ["w3"], dns: true });
        ports.hosts.podNetworkCheck = () => Promise.reject(new Error("no route"));
        await reboot({}, 1, [1, 0, 0]);
        cleanUpByHand();
        await reboot({ dryRun: true }, 0, [1, 0, 0]);
        ports.hosts.reachable = async () => ({ pods: [], silentNodes: ["w2", "w3"], dns: false });
        assert.match(await reboot({}, 4, [1, 0, 0]), /w1 no longer reaches cluster DNS, pods on w2:/);
    });

    it("includes a worker that did not return, until it is declared out of service", async () => {
        cluster.add("Deployment/app", "app", "w1", { pin: "selector" });
        cluster.world.hosts.get("w1").trouble = "not-ready";
        await reboot({}, 1, [1, 0, 0]);
        unlock();
        assert.match(await reboot({ host: ["w2"] }, 4, [1, 0, 0]), /node w1 is not Ready, Deployment shop\/app/);
        await reboot({ host: ["w2"], outOfService: ["w1"] }, 0, [1, 1, 0]);
    });

    it("is not assumed absent if its record is damaged or newer", async () => {
        cluster.faultRecord = { data: { runs: "{" } };
        assert.match(await reboot({}, 2, [0, 0, 0]), /kubectl -n kube-system delete configmap quorate-faults/);
        cluster.faultRecord = { metadata: { annotations: { "quorate.dev/format-version": "2" } } };
        assert.match(await reboot({}, 2, [0, 0, 0]), /a newer quorate wrote it/);
    });

    it("cannot be recorded where a policy rejects the ConfigMap, which is a warning", async () => {
        cluster.configMap = (method) => refusal(method === "POST" ? 403 : 404, "needs a team label");
        assert.match(await reboot({ host: ["w1"] }, 0, [1, 0, 0]), /could not record .*needs a team label/);
    });
});
