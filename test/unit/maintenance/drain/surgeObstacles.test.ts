import assert from "node:assert/strict";
import { singlePods, surgeObstacle } from "../../../../maintenance/drain/replacements/surgeObstacles";
import { memoryReads } from "../../../fakes/memoryReads";

const labels = { app: "web", "pod-template-hash": "5d8f7" };
const inShop = (name, more = {}) => ({ metadata: { namespace: "shop", name }, ...more });
const web = { ...inShop("web-1").metadata, uid: "1", node: "w1", owner: "Deployment/web" };
const pod = { ...web, requests: { cpu: 100, memory: 2 ** 20 } };
const service = (selector = { app: "web" }, name = "http") => inShop("web", { spec: { selector, ports: [{ name }] } });
const budget = (matchLabels) => inShop("web", { spec: { selector: { matchLabels } } });

/** A Deployment with one replica behind a Service, but for these changes. */
function cluster({ spec = {}, pod: podSpec = {}, metadata = {}, modes = [], ...lists } = {}) {
    const template = { metadata: { labels }, spec: { containers: [{ name: "c" }], ...podSpec } };
    return memoryReads({
        "apps/v1/deployments": [inShop("web", { spec: { replicas: 1, template, ...spec } })],
        "v1/pods": [{ metadata: { ...web, labels, ...metadata }, spec: template.spec }],
        "v1/persistentvolumeclaims": [inShop("data", { spec: { accessModes: modes } })],
        "v1/services": [service()],
        ...lists,
    });
}

describe("a Deployment that would start a replacement first", () => {
    const PVC = { persistentVolumeClaim: { claimName: "data" } };
    const mounting = (source, mount = {}, modes = []) => ({
        modes,
        pod: {
            volumes: [{ name: "data", ...source }],
            containers: [{ name: "c", volumeMounts: [{ name: "data", ...mount }] }],
        },
    });
    const avoiding = (topologyKey, matchLabels = {}) => {
        const requiredDuringSchedulingIgnoredDuringExecution = [{ topologyKey, labelSelector: { matchLabels } }];
        return { pod: { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution } } } };
    };
    const spread = (more = {}) => {
        const constraint = { topologyKey: "zone", whenUnsatisfiable: "DoNotSchedule", labelSelector: {}, ...more };
        return { spec: { replicas: 3 }, pod: { topologySpreadConstraints: [constraint] } };
    };
    const rolling = (rollingUpdate) => ({ spec: { strategy: { type: "RollingUpdate", rollingUpdate } } });
    const quota = (hard, used, spec = {}) => ({
        pod: { containers: [{ name: "c", resources: { limits: { memory: "1Gi" } } }] },
        "v1/resourcequotas": [inShop("small", { spec, status: { hard, used } })],
    });
    const full = (lacks) => `cannot fit a second pod in ResourceQuota small (${lacks} used)`;
    const noService = { "v1/services": [] };
    const BY_HASH = "is selected by its pod-template-hash in web";
    const policy = inShop("web", { spec: { ingress: [{ from: [{ podSelector: { matchLabels: labels } }] }] } });

    for (const [title, obstacle, change] of [
        ["the default settings", "", {}],
        ["a small share as surge, which is rounded up", "", rolling({ maxSurge: "1%" })],
        ["maxUnavailable: 1", "", rolling({ maxUnavailable: 1 })],
        ["a paused rollout", "", { spec: { paused: true } }],
        ["maxSurge: 0", "has maxSurge 0", rolling({ maxSurge: 0, maxUnavailable: 1 })],
        ["maxSurge: 0%", "has maxSurge 0", rolling({ maxSurge: "0%" })],
        ["the strategy Recreate", "has the strategy Recreate", { spec: { strategy: { type: "Recreate" } } }],
        ["a volume for one node", "has the PVC data", mounting(PVC, { readOnly: true }, ["ReadWriteOnce"])],
        ["a volume for one pod", "has the PVC data", mounting(PVC, { readOnly: true }, ["ReadWriteOncePod"])],
        ["a shared PVC that it writes to", "writes to the volume data", mounting(PVC, {}, ["ReadWriteMany"])],
        ["a shared PVC that it reads", "", mounting(PVC, { readOnly: true }, ["ReadWriteOnce", "ReadWriteMany"])],
        ["NFS", "writes to the volume data", mounting({ nfs: { server: "nas", path: "/" } })],
        ["a hostPath", "writes to the volume data", mounting({ hostPath: { path: "/mnt/nas" } })],
        ["the node's time zone", "", mounting({ hostPath: { path: "/etc/localtime" } })],
        ["a read-only CSI volume", "", mounting({ csi: { driver: "secrets", readOnly: true } })],
        ["an emptyDir", "", mounting({ emptyDir: {} })],
        ["a toleration of the cordon", "has pods that tolerate", { pod: { tolerations: [{ operator: "Exists" }] } }],
        ["a nodeName", "sets nodeName", { pod: { nodeName: "w1" } }],
        ["one pod in each zone", "limits its pods in each zone", avoiding("zone")],
        ["one pod on each node", "", avoiding("kubernetes.io/hostname")],
        ["no pod in another workload's zone", "", avoiding("zone", { app: "db" })],
        ["a strict spread over zones", "limits its pods in each zone", spread()],
        ["such a spread for each revision", "", spread({ matchLabelKeys: ["pod-template-hash"] })],
        ["a preferred spread over zones", "", spread({ whenUnsatisfiable: "ScheduleAnyway" })],
        ["one replica and no Service", "is behind no Service", noService],
        ["only a Service for metrics", "is behind no Service", { "v1/services": [service(undefined, "metrics")] }],
        ["two replicas and no Service", "", { ...noService, spec: { replicas: 2 } }],
        ["a host port", "", { ...noService, pod: { containers: [{ name: "c", ports: [{ hostPort: 80 }] }] } }],
        ["only a PDB", "", { ...noService, "policy/v1/poddisruptionbudgets": [budget({ app: "web" })] }],
        ["a Service for one revision", BY_HASH, { "v1/services": [service(labels)] }],
        ["a PDB for one revision", BY_HASH, { "policy/v1/poddisruptionbudgets": [budget(labels)] }],
        ["a NetworkPolicy for one revision", BY_HASH, { "networking.k8s.io/v1/networkpolicies": [policy] }],
        ["a DaemonSet's labels", "has pods that DaemonSet", { "apps/v1/daemonsets": [budget({ app: "web" })] }],
        ["an adopted ReplicaSet", "has a pod without the label", { metadata: { labels: { app: "web" } } }],
        ["no pods left", full("1 of 1 pods"), quota({ pods: "1" }, { pods: "1" })],
        ["no pod objects left", full("5 of 5 count/pods"), quota({ "count/pods": "5" }, { "count/pods": "5" })],
        ["no CPU left", full("250m of 300m cpu"), quota({ cpu: "300m" }, { cpu: "250m" })],
        ["no memory left", full("9Mi of 9Mi memory"), quota({ memory: "9Mi" }, { memory: "9Mi" })],
        [
            "no limits left",
            full("1Gi of 1536Mi limits.memory"),
            quota({ "limits.memory": "1536Mi" }, { "limits.memory": "1Gi" }),
        ],
        ["just enough quota", "", quota({ cpu: "300m", pods: "2" }, { cpu: "200m", pods: "1" })],
        ["a full quota that pods do not use", "", quota({ services: "1" }, { services: "1" })],
        ["a full quota of another scope", "", quota({ pods: "1" }, { pods: "1" }, { scopes: ["BestEffort"] })],
    ])
        it(`${obstacle === "" ? "can" : "cannot"} with ${title}`, async () => {
            const found = await surgeObstacle(cluster(change), pod);
            assert.ok(obstacle === "" ? found === undefined : found.startsWith(obstacle), found);
        });

    it("can with --surge if it shares a volume or has no Service, but not with a volume for one node", async () => {
        const found = [mounting(PVC, {}, ["ReadWriteMany"]), noService, mounting(PVC, {}, ["ReadWriteOnce"])].map(
            (change) => surgeObstacle(cluster(change), pod, { surge: true, surgeShared: true }),
        );
        assert.deepEqual((await Promise.all(found)).map(Boolean), [false, false, true]);
    });

    it("cannot if a run's dry run of the patch is denied", async () => {
        const ports = { reads: cluster(), pods: { release: async (_, { dryRun }) => dryRun && "no team" } };
        assert.equal((await singlePods(ports, [pod]))[0].obstacle, undefined);
        assert.equal((await singlePods(ports, [pod], { surge: true }))[0].obstacle, "denies a patch (no team)");
    });

    it("has no only pod with more replicas, or if that pod is terminating or gone", async () => {
        for (const change of [{ spec: { replicas: 2 } }, { metadata: { deletionTimestamp: "" } }, { "v1/pods": [] }])
            assert.deepEqual(await singlePods({ reads: cluster(change) }, [pod]), []);
    });

    it("needs no query to tell that from bare pods, Jobs and siblings", async () => {
        const pods = ["", "Job/copy", web.owner, web.owner].map((owner, uid) => ({ ...pod, owner, uid }));
        assert.deepEqual(await singlePods({ reads: {} }, pods), []);
    });
});
