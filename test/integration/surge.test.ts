import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import path from "node:path";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { Progress } from "../../lab/progress";
import { orUndefined } from "../../maintenance/ports/apiErrors";
import { patchBody, readJson, writeJson } from "../../maintenance/adapters/kubernetes/client/apiRequests";
import { openPodControl } from "../../maintenance/adapters/kubernetes/podControl";
import { systemClock } from "../../maintenance/base/clock";
import { LockLostError } from "../../maintenance/base/errors";
import { until } from "../../maintenance/base/until";
import { controllerOf, serves } from "../../maintenance/drain/objects/podView";
import { surgeLeftovers } from "../../maintenance/drain/replacements/surgeState";
import { newBatchScope } from "../../maintenance/phases/hostScope";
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
const BUDGETS = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";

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
        children = [
            ["kube-controller-manager", "--controllers=deployment,replicaset,disruption,garbagecollector"],
            ["kube-scheduler"],
        ].map(([name, ...more]) => spawn(path.join(directory, name), [...flags, ...more], { stdio: "ignore" }));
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
            deadline: Duration.seconds(60),
            interval: Duration.milliseconds(100),
            clock: systemClock,
            observe,
            satisfied: Boolean,
            describe: String,
        });

    /** @param secondCpu the capacity of the other node; a pod needs 1 */
    async function setUp({ replicas = 1, secondCpu = "20", maxUnavailable = 0, drain = 120 } = {}) {
        const name = `case${++count}`;
        const [node, other] = [`${name}-a`, `${name}-b`];
        const addNode = async (nodeName, cpu) => {
            const allocatable = { cpu, pods: "20" };
            await create("/api/v1/nodes", { metadata: { name: nodeName, labels: { name } }, status: { allocatable } });
            await patch(`/api/v1/nodes/${nodeName}`, { spec: { taints: null } });
        };
        const reads = freshReads(server.api);
        const selector = { matchLabels: { name } };
        const pods = () => reads.list("v1/pods", { labels: selector });
        const deployment = () => readJson(server.api, `${DEPLOYMENTS}/${name}`);
        const state = { isPaused: false, startsPods: true, deletedInPause: {}, ready: [] };
        async function kubelets() {
            const all = await pods();
            state.ready.push(all.filter(serves).length);
            for (const { metadata, spec, status } of all) {
                const [path, isOld] = [`${PODS}/${metadata.name}`, spec.nodeName === node];
                if (metadata.deletionTimestamp) {
                    if (isOld) state.deletedInPause[metadata.name] ??= state.isPaused;
                    const query = { gracePeriodSeconds: "0" };
                    if (!(isOld && state.isPaused)) await orUndefined(writeJson(server.api, "DELETE", { path, query }));
                } else if (spec.nodeName && status.phase !== "Running" && state.startsPods) {
                    const conditions = [{ type: "Ready", status: "True", lastTransitionTime: new Date() }];
                    await orUndefined(patch(`${path}/status`, { status: { phase: "Running", conditions } }));
                }
            }
        }
        await addNode(node, "20");
        const containers = [{ name: "c", image: "web", resources: { requests: { cpu: "1" } } }];
        const template = { metadata: { labels: { name } }, spec: { containers, nodeSelector: { name } } };
        await create(DEPLOYMENTS, { metadata: { name }, spec: { replicas, selector, template } });
        await create(BUDGETS, { metadata: { name }, spec: { selector, maxUnavailable } });
        await eventually("the first pods", async () => {
            await kubelets();
            const budget = await readJson(server.api, `${BUDGETS}/${name}`);
            return (
                (await deployment()).status.availableReplicas === replicas && budget.status.currentHealthy === replicas
            );
        });
        await addNode(other, secondCpu);
        await patch(`/api/v1/nodes/${node}`, { spec: { unschedulable: true } });
        state.ready.length = 0;

        const host = new RebootingHost("w1");
        const { ports, settings } = host.scope;
        changeObjects(reads, "discovery.k8s.io/v1/endpointslices", async () => {
            const serving = (await pods()).filter(serves).map(({ metadata }) => metadata);
            return [sliceObject(name, serving)];
        });
        const scope = {
            ...host.scope,
            ...newBatchScope(),
            host: { ...host.scope.host, name: node },
            batch: [node],
            settings: {
                ...settings,
                sigtermDelay: Duration.seconds(1),
                deadlines: { ...settings.deadlines, drain: Duration.seconds(drain) },
            },
            ports: {
                ...ports,
                clock: { ...systemClock, pause: (milliseconds) => systemClock.pause(milliseconds).then(kubelets) },
                reads,
                pods: openPodControl(server.api),
                kubelets: {
                    pause: async () => ((state.isPaused = true), { kind: "paused", milliseconds: 20_000 }),
                    resume: async () => void (state.isPaused = false),
                },
            },
        };
        /** Waits until the ReplicaSets control exactly these pods, and checks that nothing else is left. */
        async function settlesOn(...nodes) {
            const placed = async () =>
                (await pods()).map((pod) => (controllerOf(pod) ? pod.spec.nodeName : "released")).sort();
            await eventually(`pods on ${nodes}`, async () => (await kubelets(), `${await placed()}` === `${nodes}`));
            assert.deepEqual(await surgeLeftovers(reads), []);
        }
        /** Runs the phase until its first patch. */
        async function killed() {
            const { pods: control } = scope.ports;
            const release = (...order) => control.release(...order).then(() => Promise.reject(new LockLostError("x")));
            await assert.rejects(surge.run({ ...scope, ports: { ...scope.ports, pods: { ...control, release } } }));
            assert.match((await surgeLeftovers(reads)).join(), new RegExp(`^pod default/${name}-`));
        }
        const change = (object) => patch(`${DEPLOYMENTS}/${name}`, object);
        return {
            name,
            node,
            other,
            scope,
            state,
            warnings: host.warnings,
            pods,
            deployment,
            change,
            settlesOn,
            killed,
        };
    }

    for (const [replicas, maxUnavailable] of [
        [1, 0],
        [8, 1],
    ])
        it(`moves ${replicas} replicas past a PDB of ${maxUnavailable}, with none missing and no edit`, async () => {
            const { other, scope, state, warnings, deployment, settlesOn } = await setUp({ replicas, maxUnavailable });
            await surge.run(scope);
            await settlesOn(...Array(replicas).fill(other));
            assert.deepEqual([Math.min(...state.ready), warnings], [replicas, []]);
            assert.deepEqual(Object.values(state.deletedInPause), Array(replicas).fill(true));
            assert.equal((await deployment()).metadata.generation, 1);
        });

    it("takes the pod back if the second one fits nowhere", async () => {
        const { node, scope, warnings, pods, settlesOn } = await setUp({ secondCpu: "100m" });
        const [{ metadata: before }] = await pods();
        await surge.run(scope);
        assert.match(warnings.join(), /finds no node for a further pod .*Insufficient cpu/);
        await settlesOn(node);
        const [{ metadata: after }] = await pods();
        for (const key of ["uid", "labels", "annotations", "ownerReferences"])
            assert.deepEqual(after[key], before[key]);
    });

    it("blocks the host, and the rollback takes the pod back, if the new one does not start", async () => {
        const { node, scope, state, settlesOn } = await setUp({ drain: 3 });
        state.startsPods = false;
        await assert.rejects(surge.run(scope), /has no ready replacement/);
        await surge.undo(scope);
        await settlesOn(node);
        assert.equal(Math.min(...state.ready), 1);
    });

    it("deletes the replacement of a pod that is taken back, although it is ready and has its node to itself", async () => {
        const { node, scope, pods, settlesOn, killed, deployment } = await setUp({
            replicas: 2,
            maxUnavailable: 1,
        });
        // Creation times have whole seconds, and these stand-ins for kubelets start a pod at once.
        const created = Math.max(...(await pods()).map(({ metadata }) => +new Date(metadata.creationTimestamp)));
        await eventually("a later second", async () => Date.now() >= created + 1000);
        await killed();
        const isWhole = async () =>
            (await pods()).filter(serves).length === 3 && (await deployment()).status.readyReplicas === 2;
        await eventually("the replacement", () => scope.ports.clock.pause(0).then(isWhole));
        const released = (await pods()).find((pod) => !controllerOf(pod));
        await scope.ports.pods.takeBack(released.metadata);
        await settlesOn(node, node);
    });

    const ROLLOUT = { revisionHistoryLimit: 0, template: { metadata: { annotations: { version: "2" } } } };

    for (const step of ["run", "undo"])
        for (const [what, spec, replicas] of [
            ["nothing", {}, 1],
            ["a rollout", ROLLOUT, 1],
            ["an autoscaler's third replica", { replicas: 3 }, 3],
            ["an autoscaler's zero", { replicas: 0 }, 0],
            ["the Deployment's deletion", undefined, 0],
        ])
            it(`leaves no released pod after a kill, ${what} and a later ${step}`, async () => {
                const { name, other, scope, state, deployment, change, settlesOn, killed } = await setUp();
                await killed();
                if (spec === undefined) await writeJson(server.api, "DELETE", { path: `${DEPLOYMENTS}/${name}` });
                else {
                    await change({ spec });
                    await eventually("the controllers", async () => {
                        await scope.ports.clock.pause(0);
                        const { metadata, status } = await deployment();
                        const counts = [status.replicas, status.updatedReplicas, status.availableReplicas];
                        return (
                            status.observedGeneration === metadata.generation &&
                            counts.every((n = 0) => n === replicas) &&
                            state.ready.at(-1) === replicas + 1
                        );
                    });
                }
                await surge[step](scope);
                await settlesOn(...Array(replicas).fill(other));
                if (replicas > 0) assert.ok(Math.min(...state.ready) >= 1);
            });

    for (const [step, minReadySeconds, left] of [
        ["run", 120, undefined],
        ["undo", 120, undefined],
        ["undo", 1, 1],
    ])
        it(`finishes the rollout restart of a killed 0.5.0 in a ${step}, from minReadySeconds ${minReadySeconds}`, async () => {
            const { node, other, scope, state, deployment, change, settlesOn } = await setUp();
            const template = { metadata: { annotations: { "kubectl.kubernetes.io/restartedAt": "earlier" } } };
            await change({
                metadata: { labels: { "quorate.dev/surge-from": node } },
                spec: { minReadySeconds, template },
            });
            await surge[step](scope);
            await settlesOn(other);
            assert.deepEqual([(await deployment()).spec.minReadySeconds, Math.min(...state.ready)], [left, 1]);
        });
});
