import assert from "node:assert/strict";
import { statefulObjects } from "../../../../components/workload/statefulObjects";
import { workloadObjects } from "../../../../components/workload/workloadObjects";
import { parseStatefulWorkload, parseWorkload } from "./parsed";
import { sidecar } from "./sampleApplications";
import { type Changeable, refuses, statefulArgs, workloadArgs } from "./sampleArgs";

const WORKER = { ports: undefined, probes: undefined };
const SELECTOR = { matchLabels: { "quorate.dev/workload": "shop" } };
const [HOSTNAME, ZONE] = ["kubernetes.io/hostname", "topology.kubernetes.io/zone"];

/** The objects as they are sent, with the Deployment or StatefulSet as `owner`. */
function sent(rendered: object): Changeable {
    const objects = JSON.parse(JSON.stringify(rendered));
    const owner = objects.deployment ?? objects.statefulSet;
    return { ...objects, owner, pod: owner.spec.template.spec };
}
const stateless = (changes) => sent(workloadObjects(parseWorkload("shop", { ...workloadArgs(), ...changes })));
const stateful = (changes) => sent(statefulObjects(parseStatefulWorkload("shop", { ...statefulArgs(), ...changes })));
const slow = (limit: string) => ({ probes: { readiness: { path: "/" }, startup: { limit } } });
const timeoutOf = ({ owner }) => owner.metadata.annotations["pulumi.com/timeoutSeconds"];

for (const [kind, render] of Object.entries({ HaWorkload: stateless, HaStatefulWorkload: stateful }))
    describe(kind, () => {
        it("has no PDB with one replica or none, whatever maxUnavailable is", () => {
            for (const replicas of [0, 1]) {
                const { owner, budget } = render({ replicas, maxUnavailable: 2 });
                assert.deepEqual([owner.spec.replicas, budget], [replicas, undefined]);
            }
        });

        it("takes a percentage or a quoted number in maxUnavailable", () => {
            assert.equal(render({ replicas: 8, maxUnavailable: "25%" }).budget.spec.maxUnavailable, "25%");
            assert.equal(render({ replicas: 8, maxUnavailable: "2" }).budget.spec.maxUnavailable, 2);
        });

        it("runs the application's own preStop hook, and still delays its sidecars", () => {
            const lifecycle = { preStop: { exec: { command: ["nats-server", "-sl=ldm"] } } };
            const given = { container: { lifecycle }, pod: { containers: [sidecar("logs")] } };
            const { pod } = render({ ...given, drain: { preStop: "40s" } });
            assert.deepEqual(
                pod.containers.map((each) => each.lifecycle),
                [lifecycle, { preStop: { sleep: { seconds: 40 } } }],
            );
            assert.equal(pod.terminationGracePeriodSeconds, 60);
        });

        it("gives the rest of a Service only to the one for clients", () => {
            const spec = { type: "NodePort", externalTrafficPolicy: "Local" };
            const { service, peers, owner } = render({
                annotations: { a: "all", b: "all" },
                ports: [{ name: "http", containerPort: 8080, nodePort: 30080 }],
                service: { ...spec, annotations: { b: "own" } },
            });
            const ports = [{ name: "http", port: 8080, targetPort: "http", nodePort: 30080 }];
            assert.deepEqual(service.spec, { ...spec, ports, selector: SELECTOR.matchLabels });
            assert.deepEqual(service.metadata.annotations, { a: "all", b: "own" });
            assert.doesNotMatch(JSON.stringify([peers, owner]), /odePort|"own"/);
        });

        it("takes spread constraints, which select its pods and leave out drained nodes by default", () => {
            const zones = { topologyKey: ZONE, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" };
            const { pod } = render({ spread: { zones: true }, pod: { topologySpreadConstraints: [zones] } });
            const [nodes] = render({}).pod.topologySpreadConstraints;
            assert.deepEqual(pod.topologySpreadConstraints, [nodes, { ...nodes, ...zones }]);
        });

        it("lets a constraint with its own selector count the pods of other workloads", () => {
            const shared = { topologyKey: ZONE, maxSkew: 1, labelSelector: { matchLabels: { tier: "web" } } };
            const { pod } = render({ pod: { topologySpreadConstraints: [shared] } });
            const { labelSelector, matchLabelKeys } = pod.topologySpreadConstraints.at(-1);
            assert.deepEqual([labelSelector, matchLabelKeys], [shared.labelSelector, undefined]);
        });

        it("keeps one replica on each node, next to other anti-affinity", () => {
            const required = "requiredDuringSchedulingIgnoredDuringExecution";
            const other = { topologyKey: HOSTNAME, labelSelector: { matchLabels: { app: "database" } } };
            const affinity = { podAntiAffinity: { [required]: [other] } };
            const { pod } = render({ spread: { nodes: "onePerNode" }, pod: { affinity } });
            // Without the revision, a rollout would need a spare node.
            const revision = kind === "HaWorkload" && { matchLabelKeys: ["pod-template-hash"] };
            assert.deepEqual(pod.affinity.podAntiAffinity[required], [
                { topologyKey: HOSTNAME, labelSelector: SELECTOR, ...revision },
                other,
            ]);
        });

        it("makes the root of init containers read-only too, unless they say otherwise, and leaves sidecars alone", () => {
            const writable = sidecar("cache", { securityContext: { readOnlyRootFilesystem: false } });
            const { pod } = render({
                security: { readOnlyRoot: true },
                pod: { initContainers: [sidecar("migrate"), writable], containers: [sidecar("logs")] },
            });
            assert.deepEqual(
                [...pod.initContainers, ...pod.containers].map((each) => each.securityContext.readOnlyRootFilesystem),
                [true, false, true, false],
            );
        });

        it("lets Pulumi wait until slow replicas have started one at a time", () => {
            assert.ok(Number(timeoutOf(render(slow("15m")))) > 3 * 900);
            assert.ok(Number(timeoutOf(render(slow("5m")))) > 3 * 300);
            assert.equal(timeoutOf(render(slow("2m"))), undefined);
            const annotations = { "pulumi.com/timeoutSeconds": "7" };
            assert.equal(timeoutOf(render({ ...slow("15m"), annotations })), "7");
        });
    });

describe("a Deployment", () => {
    it("has a progress deadline that outlasts a slow start", () => {
        assert.equal(stateless(slow("15m")).owner.spec.progressDeadlineSeconds, 900 + 5 + 600);
        assert.equal(stateless({ minReady: "10m" }).owner.spec.progressDeadlineSeconds, 60 + 600 + 600);
        assert.equal(stateless(slow("5m")).owner.spec.progressDeadlineSeconds, undefined);
    });

    it("stops a single worker before it starts the next, unless it has its own strategy", () => {
        const strategyOf = (changes) => stateless(changes).owner.spec.strategy;
        assert.deepEqual(strategyOf({ ...WORKER, replicas: 1 }), { type: "Recreate" });
        assert.deepEqual(strategyOf({ replicas: 1 }), strategyOf({}));
        assert.deepEqual(strategyOf(WORKER), strategyOf({}));
        for (const strategy of [{ type: "Recreate" }, { rollingUpdate: { maxSurge: 1 } }])
            assert.deepEqual(strategyOf({ ...WORKER, replicas: 1, strategy }), strategy);
    });

    it("has a PDB if its autoscaler can go above one replica", () => {
        assert.equal(stateless({ autoscaling: { min: 1, max: 5 } }).budget.spec.maxUnavailable, 1);
        assert.equal(stateless({ autoscaling: { min: 1, max: 1 } }).budget, undefined);
    });

    it("is routed to from each host name, with one certificate", () => {
        const hosts = ["shop.example", "www.shop.example"];
        const { rules, tls } = stateless({ ingress: { host: hosts[0], aliases: [hosts[1]], tlsSecret: "tls" } }).ingress
            .spec;
        assert.deepEqual(tls, [{ hosts, secretName: "tls" }]);
        assert.deepEqual(
            rules,
            hosts.map((host) => ({ host, http: rules[0].http })),
        );
    });
});

describe("a StatefulSet", () => {
    it("may have no volume, for a program that must never run twice", () => {
        const { owner, pod } = stateful({ ...WORKER, replicas: 1, volumes: [] });
        assert.deepEqual([owner.spec.volumeClaimTemplates, pod.containers[0].volumeMounts], [[], undefined]);
    });
});

describe("a workload refuses", () => {
    refuses(workloadArgs, (args) => parseWorkload("shop", args), [
        ["a percentage that rounds up to all replicas", (a) => (a.maxUnavailable = "67%"), "maxUnavailable", /all 3/],
        ["a percentage that blocks every drain", (a) => (a.maxUnavailable = "0%"), "maxUnavailable", /such as 25%/],
        [
            "a PDB that would protect nothing once the autoscaler adds a replica",
            (a) => Object.assign(a, { autoscaling: { min: 1, max: 9 }, maxUnavailable: 2 }),
            "maxUnavailable",
            /write at most 1/,
        ],
        ["a Service for a worker", (a) => Object.assign(a, WORKER, { service: {} }), "ports", /is missing/],
        ["a Service's own selector", (a) => (a.service = { selector: {} }), "service.selector", /set by the component/],
        ["a misspelled field of the Service", (a) => (a.service = { clusterIp: "None" }), "service", /"clusterIP"/],
        [
            "a preStop delay that the grace period does not cover",
            (a) => (a.container = { lifecycle: { preStop: { sleep: { seconds: 60 } } } }),
            "container.lifecycle.preStop.sleep",
            /use the argument drain.preStop/,
        ],
    ]);
});
