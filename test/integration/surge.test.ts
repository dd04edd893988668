import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import path from "node:path";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { Progress } from "../../lab/progress";
import { orUndefined } from "../../maintenance/ports/apiErrors";
import { patchBody, readJson, writeJson } from "../../maintenance/adapters/kubernetes/client/apiRead";
import { openPodControl } from "../../maintenance/adapters/kubernetes/podControl";
import { openRolloutControl } from "../../maintenance/adapters/kubernetes/rolloutControl";
import { systemClock } from "../../maintenance/base/clock";
import { LockLostError } from "../../maintenance/base/errors";
import { until } from "../../maintenance/base/until";
import { surge } from "../../maintenance/phases/pods/surge";
import { Duration } from "../../model/duration";
import { KubeApiServer } from "../contract/maintenance/kubeApiServer";
import { etcdTools } from "../contract/steps/etcdTools";
import { killAndWait } from "../contract/steps/killAndWait";
import { RebootingHost } from "../unit/maintenance/phases/rebootingHost";
import { freshReads } from "../../maintenance/adapters/kubernetes/client/freshReads";
import { changeObjects } from "../fakes/memoryReads";
import { sliceObject } from "../fakes/podObjects";

const DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
const PODS = "/api/v1/namespaces/default/pods";
const READY = [{ type: "Ready", status: "True" }];

/** The test stands in for the kubelets. Each case has two nodes of its own, and drains the first. */
describe("a surge, with the real controllers and scheduler", function () {
    this.timeout(10 * 60_000);
    let server;
    let children = [];
    let count = 0;
    before(async () => {
        const kubernetes = clusterArtifacts.find(({ name }) => name === "kubernetes");
        const directory = await ensureArtifact(kubernetes, new Progress());
        const apiServer = path.join(directory, "kube-apiserver");
        server = await KubeApiServer.start({ etcd: (await etcdTools()).get("etcd"), apiServer });
        const flags = [`--kubeconfig=${server.kubeconfig}`, "--leader-elect=false", "--secure-port=0"];
        children = [["kube-controller-manager", "--controllers=deployment,replicaset"], ["kube-scheduler"]].map(
            ([name, ...more]) => spawn(path.join(directory, name), [...flags, ...more], { stdio: "ignore" }),
        );
    });
    after(async () => {
        await Promise.all(children.map(killAndWait));
        await server?.stop();
    });

    const create = (path, object) => writeJson(server.api, "POST", { path, object });
    const patch = (path, object) => patchBody(server.api, "merge", { path, object });
    const eventually = (what, observe) =>
        until({
            what,
            deadline: Duration.seconds(120),
            interval: Duration.milliseconds(100),
            clock: systemClock,
            observe,
            satisfied: Boolean,
            describe: String,
        });

    /** @param secondCpu the capacity of the other node; a pod needs 1 */
    async function setUp({ secondCpu = "4", container = { state: { running: {} } }, becomesReady = true } = {}) {
        const name = `case${++count}`;
        const [node, other] = [`${name}-a`, `${name}-b`];
        const addNode = async (nodeName, cpu) => {
            const allocatable = { cpu, pods: "10" };
            await create("/api/v1/nodes", { metadata: { name: nodeName, labels: { name } }, status: { allocatable } });
            await patch(`/api/v1/nodes/${nodeName}`, { spec: { taints: null } });
        };
        const pods = async () =>
            (await readJson(server.api, PODS)).items.filter((pod) => pod.metadata.labels.name === name);
        const deployment = () => readJson(server.api, `${DEPLOYMENTS}/${name}`);
        const state = { isPaused: false, deletedInPause: undefined, readyAtPause: undefined };
        async function kubelets() {
            for (const { metadata, spec, status } of await pods()) {
                const [path, isOld] = [`${PODS}/${metadata.name}`, spec.nodeName === node];
                if (metadata.deletionTimestamp) {
                    if (isOld) state.deletedInPause ??= state.isPaused;
                    const query = { gracePeriodSeconds: "0" };
                    if (!(isOld && state.isPaused)) await orUndefined(writeJson(server.api, "DELETE", { path, query }));
                } else if (spec.nodeName && status.phase !== "Running") {
                    const containerStatuses = [
                        { name: "c", imageID: "web@1", restartCount: 0, ...(!isOld && container) },
                    ];
                    const conditions = (isOld || becomesReady ? READY : []).map((each) => ({
                        ...each,
                        lastTransitionTime: new Date(),
                    }));
                    await patch(`${path}/status`, { status: { phase: "Running", conditions, containerStatuses } });
                }
            }
        }
        await addNode(node, "4");
        const containers = [{ name: "c", image: "web", resources: { requests: { cpu: "1" } } }];
        const metadata = { labels: { name }, annotations: { "kubectl.kubernetes.io/restartedAt": "earlier" } };
        const template = { metadata, spec: { containers, nodeSelector: { name } } };
        await create(DEPLOYMENTS, { metadata: { name }, spec: { selector: { matchLabels: { name } }, template } });
        await eventually(
            "the first pod",
            async () => (await kubelets(), (await deployment()).status.availableReplicas),
        );
        await addNode(other, secondCpu);
        await patch(`/api/v1/nodes/${node}`, { spec: { unschedulable: true } });

        const host = new RebootingHost("w1");
        const { ports, settings } = host.scope;
        const reads = freshReads(server.api);
        changeObjects(reads, "discovery.k8s.io/v1/endpointslices", async () => {
            const serving = (await pods()).map(({ metadata }) => metadata).filter((pod) => !pod.deletionTimestamp);
            return [sliceObject(name, serving)];
        });
        const scope = {
            ...host.scope,
            host: { ...host.scope.host, name: node },
            batch: [node],
            settings: {
                ...settings,
                sigtermDelay: Duration.seconds(1),
                deadlines: { ...settings.deadlines, drain: Duration.seconds(becomesReady ? 120 : 10) },
            },
            ports: {
                ...ports,
                clock: { ...systemClock, pause: (milliseconds) => systemClock.pause(milliseconds).then(kubelets) },
                reads,
                pods: openPodControl(server.api),
                rollouts: openRolloutControl(server.api),
                kubelets: {
                    async pause() {
                        state.isPaused = true;
                        state.readyAtPause ??= (await deployment()).status.readyReplicas;
                        return { kind: "paused", milliseconds: 20_000 };
                    },
                    resume: async () => void (state.isPaused = false),
                },
            },
        };
        const before = await deployment();
        /** Waits until the Deployment has one pod, on this node, and checks that no hold is left. */
        async function settlesOn(nodeName) {
            const nodes = async () => (await kubelets(), (await pods()).map(({ spec }) => spec.nodeName).join());
            await eventually(`one pod on ${nodeName}`, async () => (await nodes()) === nodeName);
            const { metadata, spec } = await deployment();
            assert.deepEqual([metadata.labels, spec.minReadySeconds], [undefined, undefined]);
            if (nodeName === node) assert.deepEqual(spec, before.spec);
        }
        return { name, node, other, scope, state, warnings: host.warnings, settlesOn };
    }

    it("holds the old pod until the new one is ready and kubelet is paused, and leaves no hold", async () => {
        const { other, scope, state, warnings, settlesOn } = await setUp();
        await surge.run(scope);
        assert.deepEqual([state.readyAtPause, state.deletedInPause, warnings], [2, true, []]);
        await settlesOn(other);
    });

    it("does so too after a kill right after the restart", async () => {
        const { other, scope, state, settlesOn } = await setUp();
        const { rollouts } = scope.ports;
        const restart = (pod) => rollouts.restart(pod).then(() => Promise.reject(new LockLostError("killed")));
        await assert.rejects(
            surge.run({ ...scope, ports: { ...scope.ports, rollouts: { ...rollouts, restart } } }),
            /killed/,
        );
        await surge.run(scope);
        assert.equal(state.deletedInPause, true);
        await settlesOn(other);
    });

    it("is reverted if the second pod fits nowhere", async () => {
        const { node, scope, warnings, settlesOn } = await setUp({ secondCpu: "100m" });
        await surge.run(scope);
        assert.match(warnings.join(), /finds no node for a second pod .*Insufficient cpu/);
        await settlesOn(node);
    });

    it("blocks the host, and is reverted by the rollback, if the new pod's image cannot be pulled", async () => {
        const container = { state: { waiting: { reason: "ImagePullBackOff" } } };
        const { node, scope, settlesOn } = await setUp({ container, becomesReady: false });
        await assert.rejects(surge.run(scope), /does not start \(ImagePullBackOff\)/);
        await surge.undo(scope);
        await settlesOn(node);
    });
});
