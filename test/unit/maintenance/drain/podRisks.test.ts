import assert from "node:assert/strict";
import { podRisks, restartsAfterOneTimeout } from "../../../../maintenance/drain/podRisks";

const RUNNING = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
const liveness = (failureThreshold?: number) => ({ name: "app", livenessProbe: { failureThreshold } });
const sidecar = (container: object) => ({ ...container, name: "sidecar", restartPolicy: "Always" });

function pod(name: string, spec = {}, metadata = {}, status: object = RUNNING) {
    const ownerReferences = [{ apiVersion: "apps/v1", kind: "StatefulSet", name: "db", uid: "db", controller: true }];
    return {
        metadata: { name, uid: name, namespace: "shop", labels: { app: "db" }, ownerReferences, ...metadata },
        spec: { nodeName: "w1", containers: [{ name: "app" }], ...spec },
        status,
    };
}

/** The risks of evicting the pod `db-0`. */
async function risksIn(pods: object[], services: object[] = [], owner = "StatefulSet/db") {
    const reads = { list: async (resource) => (resource === "v1/pods" ? pods : services) };
    return (await podRisks(reads, [{ uid: "db-0", namespace: "shop", owner }]))["db-0"];
}
const risksOf = (spec: object, metadata = {}) => risksIn([pod("db-0", spec, metadata)]);

describe("a liveness probe that one timeout fails", () => {
    for (const [where, spec, expected] of [
        ["a container", { containers: [{ name: "first" }, liveness(1)] }, true],
        ["a native sidecar", { initContainers: [sidecar(liveness(1))] }, true],
        ["no container, with two failures allowed", { containers: [liveness(2)] }, false],
        ["no container, with the default threshold", { containers: [liveness()] }, false],
    ] as const)
        it(`is found in ${where}`, () => assert.equal(restartsAfterOneTimeout(pod("db-0", spec)), expected));

    it("does not count in a pod that is not running, or is being deleted", () => {
        const spec = { containers: [liveness(1)] };
        assert.equal(restartsAfterOneTimeout(pod("db-0", spec, {}, { phase: "Succeeded" })), false);
        assert.equal(restartsAfterOneTimeout(pod("db-0", spec, { deletionTimestamp: "2026-11-21T12:00:00Z" })), false);
    });

    it("is a risk for the pods of its own node only", async () => {
        const initContainers = [sidecar(liveness(1))];
        const pods = [pod("db-0"), pod("near", { initContainers }), pod("far", { initContainers, nodeName: "w2" })];
        assert.deepEqual((await risksIn(pods)).pauseBlockers, ["shop/near"]);
    });
});

describe("the risks of evicting a pod", () => {
    it("are not reported for a pod that is gone", async () => assert.equal(await risksIn([pod("db-1")]), undefined));

    it("count the replicas that serve in its namespace", async () => {
        const pods = [
            pod("db-0"),
            pod("db-1"),
            pod("unready", {}, {}, { phase: "Running" }),
            pod("leaving", {}, { deletionTimestamp: "2026-11-21T12:00:00Z" }),
            pod("other", {}, { namespace: "test" }),
        ];
        assert.equal((await risksIn(pods)).readyReplicas, 2);
    });

    it("report whether it runs to completion", async () => {
        const found = [
            await risksOf({}),
            await risksOf({ restartPolicy: "OnFailure" }),
            await risksIn([pod("db-0")], [], "Job/migrate"),
        ];
        assert.deepEqual(
            found.map(({ runsToCompletion }) => runsToCompletion),
            [false, true, true],
        );
    });

    describe("name the containers that serve without a readiness probe", () => {
        const http = { name: "app", ports: [{ name: "http", containerPort: 80 }] };
        const service = (spec = {}, namespace = "shop") => ({
            metadata: { namespace },
            spec: { selector: { app: "db" }, ports: [{ name: "sql", port: 80 }], ...spec },
        });

        for (const [what, spec, services, expected] of [
            ["a port", { containers: [http] }, [service()], ["app"]],
            ["a port that no Service reaches", { containers: [http] }, [], []],
            ["a port and a probe", { containers: [{ ...http, readinessProbe: {} }] }, [service()], []],
            ["a native sidecar's port", { initContainers: [sidecar(http)] }, [service()], ["sidecar"]],
            [
                "a metrics port",
                { containers: [{ name: "app", ports: [{ name: "metrics", containerPort: 80 }] }] },
                [service()],
                [],
            ],
            ["a Service", {}, [service()], ["app"]],
            ["a Service and a probe", { containers: [{ name: "app", readinessProbe: {} }] }, [service()], []],
            ["a Service for metrics", {}, [service({ ports: [{ name: "metrics" }] })], []],
            ["a Service without a selector", {}, [service({ selector: undefined })], []],
            ["a Service of other pods", {}, [service({ selector: { app: "db", tier: "cache" } })], []],
            ["a Service in another namespace", {}, [service({}, "test")], []],
        ] as const)
            it(`with ${what}`, async () =>
                assert.deepEqual((await risksIn([pod("db-0", spec)], services)).unprobed, expected));

        it("with a Service for one role among the pods of one revision", async () => {
            const pods = ["replica", "primary"].map((role, index) =>
                pod(`db-${index}`, { containers: [http] }, { labels: { "controller-revision-hash": "1", role } }),
            );
            const services = [service({ selector: { role: "primary" } })];
            const reads = { list: async (resource) => (resource === "v1/pods" ? pods : services) };
            const evicted = pods.map(({ metadata: { uid } }) => ({ uid, namespace: "shop", owner: "StatefulSet/db" }));
            const risks = await podRisks(reads, evicted);
            assert.deepEqual([risks["db-0"].unprobed, risks["db-1"].unprobed], [[], ["app"]]);
        });
    });
});
