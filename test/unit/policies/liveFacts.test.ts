import assert from "node:assert/strict";
import { checkPlannedDrain, checkWorkloads } from "../../../policies/checkWorkloads";
import { app, budget, object, service, workload } from "./sampleObjects";

const IDLE = { isWorking: false, hasClaims: false, volumes: [], lostWork: [], unprobed: [] };
const running = (nodes, more = {}, owner = "Deployment/web") => ({
    namespace: "shop",
    owner,
    readyReplicas: nodes.length,
    pods: nodes.map((node, i) => ({
        ...IDLE,
        name: `web-${i}`,
        node,
        serves: true,
        isLast: nodes.length === 1,
        ...more,
    })),
});
const check = (objects, state, options = {}) =>
    checkWorkloads(objects, { live: { workloads: [state], ...options.live }, ...options.rest }).findings;
const effects = (...given) => check(...given).map(({ rule, effect }) => `${rule}: ${effect}`);

describe("workload rules with the facts of a cluster", () => {
    it("know that a drain takes down replicas that share a node and have no PDB", () => {
        const objects = [workload(), service()];
        assert.deepEqual(effects(objects, running(["w1", "w1", "w1"])), [
            "budget-present: down",
            "replicas-together: risk",
        ]);
        assert.deepEqual(effects(objects, running(["w1", "w1", "w2"])), ["budget-present: risk"]);
    });

    it("say that a running pod's finalizer may block a drain", () => {
        const obstacles = [{ detail: "has a finalizer", fix: "check its controller", mayBlock: true }];
        const [{ effect, isGuess }] = check([workload(), service(), budget()], running(["w1", "w2"], { obstacles }));
        assert.deepEqual([effect, isGuess], ["blocks-drain", true]);
    });

    it("say that a strict spread blocks a drain if the cluster has a pod that it keeps from leaving", () => {
        const constraint = {
            ...{ maxSkew: 2, topologyKey: "kubernetes.io/hostname", whenUnsatisfiable: "DoNotSchedule" },
            labelSelector: { matchLabels: { app: "web" } },
        };
        const spread = workload({ spec: { replicas: 6 }, pod: { topologySpreadConstraints: [constraint] } });
        const state = running(["w1", "w1", "w2", "w2", "w3", "w3"]);
        state.pods[0].obstacles = [{ detail: "lacks `nodeTaintsPolicy: Honor`", fix: "add it" }];
        assert.deepEqual(effects([spread, service(), budget()], state), ["spread-allows-drain: blocks-drain"]);
    });

    it("report ready replicas that all run on one node, whatever they declare", () => {
        const objects = [workload(), service(), budget()];
        const [{ rule, effect, detail }, ...others] = check(objects, running(["w1", "w1", "w1"]));
        assert.deepEqual(
            [rule, effect, detail, others],
            ["replicas-together", "risk", "its 3 ready pods are all on w1", []],
        );
        assert.deepEqual(effects(objects, running(["w1", "w1", "w2"])), []);
        const unready = running(["w1", "w1", "w2"]);
        unready.pods[2].serves = false;
        assert.deepEqual(effects(objects, unready), ["replicas-together: risk"]);
        const pinned = running(["w1", "w1"], { bound: "is pinned", isLast: true });
        assert.deepEqual(effects(objects, pinned), ["bound-pods: down"]);
    });

    it("promise nothing of a run on a cluster that quorate does not drain", () => {
        const handled = (isUnmaintained) =>
            check([workload(), service()], running(["w1", "w1"]), { live: { isUnmaintained } })[0].handled;
        assert.deepEqual(
            [handled(false), handled(true)],
            ["starts replacements first where it can, or evicts its pods one at a time", undefined],
        );
    });

    it("report a problem once, and not at all if its object is exempt or its rule disabled", () => {
        const state = running(["w1"], { refusal: { detail: "allows no disruption", fix: "relax it" } });
        const objects = [workload({ spec: { replicas: 1 } }), service(), budget({ maxUnavailable: 0 })];
        assert.deepEqual(effects(objects, state), ["budget-allows-eviction: blocks-drain", "replicas: down"]);
        const configuration = { replicas: "disabled", "budget-allows-eviction": { exempt: ["shop/web"] } };
        assert.deepEqual(effects(objects, state, { rest: { configuration } }), []);
        assert.deepEqual(effects([workload(), service(), budget()], state), [
            "blocking-budget: blocks-drain",
            "single-pods: down",
        ]);
    });

    it("do not claim that a PDB blocks while an autoscaler keeps enough replicas", () => {
        const scaler = object("autoscaling/v2", "HorizontalPodAutoscaler", "web", {
            scaleTargetRef: { kind: "Deployment", name: "web" },
            minReplicas: 2,
        });
        const objects = [workload(), service(), scaler, budget({ maxUnavailable: undefined, minAvailable: 2 })];
        assert.deepEqual(effects(objects, running(["w1", "w2", "w3"])), ["budget-allows-eviction: risk"]);
    });

    it("do not claim that a PDB without pods blocks", () => {
        const idle = budget({ maxUnavailable: 0, selector: { matchLabels: { app: "builds" } } }, "builds");
        assert.deepEqual(effects([workload(), service(), budget(), idle], running(["w1", "w2"])), [
            "budget-allows-eviction: risk",
            "selector-matches: risk",
        ]);
    });

    it("advise no PDB for the steps of a workflow, which it would keep from being evicted", () => {
        const ownerReferences = [{ apiVersion: "example.com/v1", kind: "Workflow", name: "web", controller: true }];
        const pods = ["web-0", "web-1"].map((name) => ({
            ...object("v1", "Pod", "", { containers: [app], restartPolicy: "Never" }),
            metadata: { namespace: "shop", name, ownerReferences },
        }));
        const state = running(["w1", "w2"], { serves: false, isWorking: true }, "Workflow.example.com/web");
        assert.deepEqual(effects(pods, state), ["pods-lost: loses-work"]);
    });

    it("report no loss for a pod without a controller that is terminating, or has no node", () => {
        const pod = (nodeName, deletionTimestamp?) => ({
            ...object("v1", "Pod", "", { containers: [app], nodeName }),
            metadata: { namespace: "shop", name: "debug", deletionTimestamp },
        });
        for (const bare of [pod(undefined), pod("w1", "2026-11-21T12:00:00Z")])
            assert.deepEqual(effects([workload(), service(), budget(), bare], running(["w1", "w2"])), []);
    });

    it("know that a pod whose controller is another pod has a controller", () => {
        const executors = running(["w1"], { serves: false, isWorking: true }, "Pod/driver");
        assert.deepEqual(
            checkPlannedDrain({ workloads: [executors] }).map(({ detail }) => detail),
            ["is interrupted"],
        );
    });

    it("read an operator's workload from its pods, whose roles have separate PDBs", () => {
        const ownerReferences = [{ apiVersion: "example.com/v1", kind: "Database", name: "web", controller: true }];
        const pods = ["primary", "replica"].map((role, index) => ({
            ...object("v1", "Pod", "", { containers: [{ ...app, readinessProbe: undefined }] }),
            metadata: { namespace: "shop", name: `web-${index}`, labels: { app: "web", role }, ownerReferences },
        }));
        const budgets = ["primary", "replica"].map((role) => budget({ selector: { matchLabels: { role } } }, role));
        const found = check([...pods, ...budgets, service()], running(["w1", "w2"], {}, "Database.example.com/web"));
        assert.deepEqual(
            found.map(({ rule, workload }) => `${rule}: ${workload}`),
            ["readiness-probe: Database.example.com/web", "spread-over-nodes: Database.example.com/web"],
        );
        assert.match(found[0].fix, /in the Database.example.com that manages it/);
    });

    it("leave a DaemonSet that is only scraped alone, and keep one that serves a DaemonSet", () => {
        const nodePods = [{ name: "web-0", node: "w1", failsOver: true }];
        const fixes = (front) =>
            check([workload({ kind: "DaemonSet" }), front], {
                namespace: "shop",
                owner: "DaemonSet/web",
                pods: [],
                nodePods,
            }).map(({ fix }) => fix);
        assert.deepEqual(fixes(service({ clusterIP: "None" })), []);
        assert.deepEqual(fixes(service({}, "node-exporter")), []);
        assert.deepEqual(fixes(service()), ["add a preStop sleep, and enable graceful node shutdown"]);
    });

    it("say that a run handles a DaemonSet only if its Service fails over", () => {
        const handled = (failsOver) =>
            check([workload({ kind: "DaemonSet" }), service()], {
                namespace: "shop",
                owner: "DaemonSet/web",
                pods: [],
                nodePods: [{ name: "web-0", node: "w1", failsOver }],
            }).map((finding) => finding.handled);
        assert.deepEqual(handled(true), ["takes the pod out of its Services first"]);
        assert.deepEqual(handled(false), [undefined]);
    });

    it("do not report a missing PDB if PDBs could not be listed", () => {
        const { findings, notChecked } = checkWorkloads([workload(), service()], {
            unreadKinds: ["PodDisruptionBudget"],
        });
        assert.deepEqual(findings, []);
        assert.match(notChecked.find(({ rule }) => rule === "budget-present").why, /could not be listed/);
    });

    it("give a plan the same loss as doctor", () => {
        const state = running(["w1", "w2"], { volumes: [{ name: "data", text: "emptyDir data at /data" }] });
        const found = check([workload(), service(), budget()], state);
        assert.equal(found.length, 1);
        assert.deepEqual(checkPlannedDrain({ workloads: [state] }), found);
    });
});
