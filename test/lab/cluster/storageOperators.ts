import assert from "node:assert/strict";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { DENIAL, startGuard } from "../awkward/guard";
import type { ClusterLab } from "../clusterLab";
import { Broker } from "../operators/broker";
import { Longhorn } from "../operators/longhorn";
import { OperatorManager } from "../operators/manager";
import { Rook } from "../operators/rook";
import { BackgroundProcess } from "./backgroundProcess";
import { healthy } from "./healthy";
import { applyObjects, kubectlOk } from "./pods";
import { type CapturedState, lockHolder, captureState } from "./traces";

const WORKERS = ["w1", "w2", "w3"];
const REBOOT = ["reboot", "--host", "w1", "w2", "--no-probe"];
const DRAIN_SECONDS = 45;
const CEPH_DEGRADED = /health check rook-ceph: CephCluster rook-ceph\/ceph has status.ceph.health = "HEALTH_WARN"/;

/** Reboots w1 and w2 next to the operators, and then removes them. Leaves an unfinished run without a lock. */
export function storageOperatorCases(lab: ClusterLab): void {
    let guard: BackgroundProcess | undefined;
    let initial: CapturedState;
    const [rook, longhorn] = [new Rook(WORKERS), new Longhorn(WORKERS)];
    const broker = new Broker("w1", () => guard?.output.match(/denied an eviction/g)?.length ?? 0);
    const operators = new OperatorManager(lab, [rook, longhorn, broker]);

    before(async () => {
        guard = await startGuard(lab, broker.namespace, 500);
        await operators.start();
    });
    after(async () => {
        guard?.signal("SIGTERM");
        await operators.stop();
        await kubectlOk(lab, "delete", "validatingwebhookconfiguration/guard", "--ignore-not-found");
    });
    beforeEach(async () => {
        longhorn.onlyReplicaOn = undefined;
        for (const { copies } of [rook, longhorn]) copies.rebuildMs = {};
        await operators.healthy();
        await healthy(lab);
        for (const { copies } of [rook, longhorn]) copies.outages = [];
        initial = await captureState(lab);
    });

    const start = (...args: readonly string[]) => new BackgroundProcess(lab.startQuorate(...args));

    /** Asserts a run's exit code and output, which hosts the test has rebooted, and that every host is in service. */
    async function expect(
        run: BackgroundProcess,
        code: number,
        rebooted: readonly string[],
        ...patterns: readonly RegExp[]
    ) {
        assert.equal(await run.ended, code, run.output);
        for (const pattern of patterns) assert.match(run.output, pattern);
        const { boots, nodes, servers } = await captureState(lab);
        assert.deepEqual(
            [...boots.keys()].filter((host) => boots.get(host) !== initial.boots.get(host)),
            rebooted,
        );
        assert.deepEqual({ nodes, servers }, { nodes: initial.nodes, servers: initial.servers });
        assert.equal(await lockHolder(lab), "");
    }

    it("warns about them in the plan, and refuses only with --strict", async () => {
        const plan = (...options: readonly string[]) => start("reboot", "--role", "worker", "--dry-run", ...options);
        const pods = [/blocks pod longhorn-system\/instance-manager-w1/, new RegExp(DENIAL), /rook-ceph-osd-w1/];
        await expect(
            plan("--policy", "skip"),
            0,
            [],
            ...pods,
            ...WORKERS.map((name) => new RegExp(`${name} \\(worker\\)`)),
        );
        await expect(plan("--policy", "force"), 0, [], /may override PodDisruptionBudget .*rook-ceph\/rook-ceph-osd/);
        const strict = plan("--strict");
        await expect(strict, 4, [], ...pods);
        assert.doesNotMatch(strict.output, /--policy force/);
    });

    it("waits for rebuilds that outlast --drain-timeout, and never has two copies down", async () => {
        rook.copies.rebuildMs = { w1: (DRAIN_SECONDS + 5) * 1000 };
        // Last, because no PDB protects Longhorn's second copy: only the health check does.
        longhorn.copies.rebuildMs = { w1: (DRAIN_SECONDS + 20) * 1000 };
        const run = start(...REBOOT, "--drain-timeout", `${DRAIN_SECONDS}s`);
        const volume = /waiting: .*health check longhorn: Volume longhorn-system\/attached .*degraded/;
        await expect(run, 0, ["w1", "w2"], CEPH_DEGRADED, volume);
        for (const { copies } of [rook, longhorn]) assert.deepEqual(copies.outages, ["w1", "w2"]);
        assert.equal(broker.movedFrom[0], "w1");
    });

    it("stops with every host in service if storage never recovers, even with --policy force", async () => {
        rook.copies.rebuildMs = { w1: Infinity };
        const forced = [...REBOOT, "--policy", "force", "--health-timeout", "40s"];
        await expect(start(...forced), 4, ["w1"], /timed out after 40s .*HEALTH_WARN/);
        await expect(start(...forced), 4, ["w1"], CEPH_DEGRADED, /nothing was changed/);
        assert.deepEqual(rook.copies.outages, ["w1"]);
    });

    it("rolls a host back whose operator keeps the PDB after the cordon", async () => {
        longhorn.onlyReplicaOn = "w1";
        const blocked = /blocked by PodDisruptionBudget longhorn-system\/instance-manager-w1/;
        await expect(start(...REBOOT, "--drain-timeout", "20s"), 4, [], /w1: rolled back/, blocked);
        assert.deepEqual(longhorn.copies.outages, []);
    });

    it("stops for a workload that breaks during the run, also after resume", async () => {
        await applyObjects(lab, [agent(rook.namespace, {})]);
        await kubectlOk(lab, "-n", rook.namespace, "rollout", "status", "daemonset/agent", "--timeout=60s");
        const run = start(...REBOOT, "--ready-timeout", "45s");
        await kubectlOk(lab, "wait", "node/w1", "--for=jsonpath={.spec.unschedulable}=true", "--timeout=120s");
        await applyObjects(lab, [agent(rook.namespace, { readinessProbe: { tcpSocket: { port: 8080 } } })]);
        const broken = /timed out .*rook-ceph\/agent-\w+ is not ready/;
        await expect(run, 4, ["w1"], broken);
        await expect(start("resume", "--no-probe"), 4, ["w1"], broken);
    });
}

/** A DaemonSet with one idle pod, on w2. */
function agent(namespace: string, probes: object): object {
    const labels = { app: "agent" };
    const containers = [{ name: "agent", image: imageReference("agnhost"), args: ["pause"], ...probes }];
    const template = { metadata: { labels }, spec: { nodeSelector: { "kubernetes.io/hostname": "w2" }, containers } };
    const spec = { selector: { matchLabels: labels }, template };
    return { apiVersion: "apps/v1", kind: "DaemonSet", metadata: { namespace, name: "agent" }, spec };
}
