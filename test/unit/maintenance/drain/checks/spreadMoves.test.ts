import assert from "node:assert/strict";
import { openNodeControl } from "../../../../../maintenance/adapters/kubernetes/nodeControl";
import { excessOf, spreadMoves } from "../../../../../maintenance/drain/checks/spreadMoves";
import { spreadWorkloads } from "../../../../../maintenance/drain/scheduling/spreadWorkloads";

const [HOST, ZONE] = ["kubernetes.io/hostname", "topology.kubernetes.io/zone"];
const selecting = (app) => ({ labelSelector: { matchLabels: { app } } });
const spread = (more = {}, app = "web") => ({
    ...{ maxSkew: 1, topologyKey: HOST, whenUnsatisfiable: "ScheduleAnyway" },
    ...selecting(app),
    ...more,
});
const STRICT = { whenUnsatisfiable: "DoNotSchedule", nodeTaintsPolicy: "Honor" };
const constrained = (...topologySpreadConstraints) => ({ topologySpreadConstraints });
const apartFrom = (app) => ({
    affinity: {
        podAntiAffinity: {
            preferredDuringSchedulingIgnoredDuringExecution: [
                { weight: 1, podAffinityTerm: { topologyKey: HOST, ...selecting(app) } },
            ],
        },
    },
});

const node = (name, { zone, spec = {}, cpu = "8" } = {}) => ({
    metadata: { name, labels: { [HOST]: name, ...(zone && { [ZONE]: zone }) } },
    spec,
    status: { allocatable: { cpu, memory: "8Gi" }, conditions: [{ type: "Ready", status: "True" }] },
});
const CONTROL_PLANE = node("cp1", {
    spec: { taints: [{ key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" }] },
});
const WORKERS = ["w1", "w2", "w3"].map((name) => node(name));

/** @param on the node of each pod */
const pods = (on, spec, { name = "web", app = name, kind = "ReplicaSet", revision = "1" } = {}) =>
    on.split(" ").map((nodeName, index) => ({
        metadata: {
            ...{ namespace: "shop", name: `${name}-${index}`, uid: `${name}-${revision}-${index}`, labels: { app } },
            ownerReferences: [{ apiVersion: "apps/v1", kind, name, uid: name + revision, controller: true }],
        },
        spec: { nodeName, containers: [{ name: "app", resources: { requests: { cpu: "1" } } }], ...spec },
        status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
    }));

/** For each workload whose spread is violated, the node that loses a pod, or why none does. */
async function moves(all, nodes = [CONTROL_PLANE, ...WORKERS], services = []) {
    const lists = { "v1/pods": all, "v1/nodes": nodes, "v1/services": services };
    const reads = { list: async (resource) => lists[resource], listMetadata: async () => [] };
    const owners = all.map(({ metadata }) => metadata.ownerReferences[0]);
    const wanted = owners.map(({ kind, name }) => ({ namespace: "shop", owner: `${kind}/${name}` }));
    const violated = (await spreadWorkloads(reads, wanted)).filter((each) => excessOf(each) > 0);
    return spreadMoves(violated, await openNodeControl(undefined, reads).list()).map(({ pod }) => pod.node ?? pod);
}

describe("the moves that restore a spread", () => {
    for (const [kind, spec] of Object.entries({
        "a strict constraint": constrained(spread(STRICT)),
        "a preferred constraint": constrained(spread()),
        "a preferred anti-affinity": apartFrom("web"),
    }))
        it(`take a pod from the fullest node for ${kind}, and none once it holds`, async () => {
            assert.deepEqual(await moves(pods("w1 w2 w2", spec)), ["w2"]);
            assert.deepEqual(await moves(pods("w1 w1 w1 w2 w2", spec)), ["w1"]);
            assert.deepEqual(await moves(pods("w1 w1 w2 w2 w3", spec)), []);
        });

    it("leave pods that declare no spread of their own, or accept the skew", async () => {
        const wide = { ...constrained(spread({ maxSkew: 2 })), ...apartFrom("web") };
        for (const spec of [{}, apartFrom("db"), constrained(spread({}, "db")), wide])
            assert.deepEqual(await moves(pods("w1 w1 w2", spec)), []);
    });

    it("count on no node that is cordoned, under pressure, or not selected", async () => {
        const pressure = { taints: [{ key: "node.kubernetes.io/disk-pressure", effect: "NoSchedule" }] };
        for (const spec of [{ unschedulable: true }, pressure])
            assert.deepEqual(await moves(pods("w1 w1", apartFrom("web")), [node("w1"), node("w2", { spec })]), []);
        assert.deepEqual(await moves(pods("w1 w1", { ...apartFrom("web"), nodeSelector: { [HOST]: "w1" } })), []);
    });

    it("balance zones, and ignore a preferred spread over zones that no node has", async () => {
        const zoned = [node("w1", { zone: "a" }), node("w2", { zone: "a" }), node("w3", { zone: "b" })];
        const both = constrained(spread(), spread({ topologyKey: ZONE }));
        assert.equal((await moves(pods("w1 w2", both), zoned)).join(), "w2");
        assert.deepEqual(await moves(pods("w1 w3", both), zoned), []);
        assert.deepEqual(await moves(pods("w1 w1", both)), ["w1"]);
    });

    it("evict no pod whose replacement would stay Pending", async () => {
        const strict = constrained(spread(STRICT));
        const full = [node("w1"), node("w2"), node("w3", { cpu: "500m" })];
        assert.match((await moves(pods("w1 w1 w2", strict), full))[0], /no room/);
        // The control plane counts as a node without pods.
        for (const more of [{ nodeTaintsPolicy: "Ignore" }, { minDomains: 4 }]) {
            const spec = constrained(spread({ ...STRICT, ...more }));
            assert.match((await moves(pods("w1 w1 w1 w2 w3", spec)))[0], /no node satisfies/);
        }
        const required = {
            requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: HOST, ...selecting("web") }],
        };
        const repelling = pods("w3", { affinity: { podAntiAffinity: required } }, { name: "db" });
        assert.match((await moves([...pods("w1 w1 w2", strict), ...repelling]))[0], /Pending/);
        assert.match((await moves(pods("w1 w1 w2", { ...strict, affinity: { podAffinity: required } })))[0], /Pending/);
    });

    it("do not give two workloads the same capacity, or the same place in a shared spread", async () => {
        const two = ["web", "api"].flatMap((name) => pods("w1 w1", apartFrom(name), { name }));
        assert.match((await moves(two, [node("w1"), node("w2", { cpu: "1" })])).join(), /^w1,.*no room/);
        const shared = ["web", "api"].flatMap((name) => pods("w1 w1", apartFrom("web"), { name, app: "web" }));
        assert.deepEqual(await moves(shared), ["w1"]);
    });

    it("name a workload with state, with a pod that is not ready, or in a rollout", async () => {
        const spec = apartFrom("web");
        const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
        assert.deepEqual(await moves(pods("w1 w1", spec, { kind: "StatefulSet" })), ["it may have state"]);
        assert.deepEqual(await moves(pods("w1 w1", { ...spec, volumes })), ["it may have state"]);
        const [ready, starting] = pods("w1 w1", spec);
        assert.deepEqual(await moves([ready, { ...starting, status: {} }]), ["not all of its pods are ready"]);
        assert.deepEqual(await moves([ready, ...pods("w1", spec, { revision: "2" })]), ["a rollout is in progress"]);
    });

    it("leave a node the last pod of a Service with a local traffic policy", async () => {
        const local = [
            { metadata: { namespace: "shop" }, spec: { selector: { app: "web" }, externalTrafficPolicy: "Local" } },
        ];
        const zoned = [node("w1", { zone: "a" }), node("w2", { zone: "a" }), node("w3", { zone: "b" })];
        const spec = constrained(spread({ topologyKey: ZONE }));
        assert.match((await moves(pods("w1 w2", spec), zoned, local))[0], /clients reach its pod through/);
        assert.deepEqual(await moves(pods("w1 w1", spec), zoned, local), ["w1"]);
    });
});
