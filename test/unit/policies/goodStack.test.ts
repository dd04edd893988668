import assert from "node:assert/strict";
import type { GraphResource } from "../../../policies/graph/resource";
import { UNKNOWN, type Value, isRecord } from "../../../policies/graph/value";
import { RULES } from "../../../policies/rules/rules";
import { evaluate } from "../../../policies/rules/rule";
import {
    autoscaler,
    budget,
    command,
    container,
    deployment,
    goodStack,
    haproxy,
    ingress,
    kubeadm,
    object,
    podSpec,
    service,
    findingsOf,
} from "./sample";

/** The same value once for each of its parts, with that part unknown. */
function withUnknownParts(value: Value): readonly Value[] {
    if (Array.isArray(value)) {
        const list = value as readonly Value[];
        return [
            UNKNOWN,
            ...list.flatMap((item, index) => withUnknownParts(item).map((part) => list.with(index, part))),
        ];
    }
    if (!isRecord(value)) return [UNKNOWN];
    const fields = Object.entries(value);
    return [
        UNKNOWN,
        ...fields.flatMap(([key, inner]) => withUnknownParts(inner).map((part) => ({ ...value, [key]: part }))),
    ];
}

/** The stack once for each part of each resource, with that part unknown. */
function stacksWithUnknownParts(stack = goodStack()): readonly (readonly GraphResource[])[] {
    return stack.flatMap((resource, index) =>
        withUnknownParts(resource.properties).map((properties) => stack.with(index, { ...resource, properties })),
    );
}

describe("policy rules on a stack without faults", () => {
    for (const rule of RULES) {
        it(`${rule.name} finds nothing, and has something to check`, () => {
            assert.deepEqual(findingsOf(rule, goodStack()), []);
            assert.ok(goodStack().some((resource) => rule.concerns(resource)));
        });

        it(`${rule.name} neither fails nor finds anything when a part is unknown`, () => {
            for (const stack of stacksWithUnknownParts()) {
                assert.deepEqual(
                    findingsOf(rule, stack).map(({ message }) => message),
                    [],
                );
            }
        });

        it(`${rule.name} does not fail when properties are missing`, () => {
            for (const properties of [undefined, null, {}, [], "text", { spec: null, metadata: [] }] as const) {
                findingsOf(
                    rule,
                    goodStack().map((resource) => ({ ...resource, properties })),
                );
            }
        });
    }
});

const pdbSelecting = (operator: string, ...values: string[]) => ({
    maxUnavailable: 1,
    selector: { matchExpressions: [{ key: "app", operator, values }] },
});
const silent = { ...container, lifecycle: undefined };
const claim = { name: "data", persistentVolumeClaim: { claimName: "data" } };
const healthz = { name: "healthz", containerPort: 8081 };

/** Stacks in which a single value prevents a finding. */
const BARELY_GOOD: Record<string, readonly GraphResource[]> = {
    "load balancers on standard input": ["lb1", "lb2"].map((name) => command(name, { stdin: haproxy() })),
    "a short grace period with fast kubelets": [
        command("cp1", { stdin: `${kubeadm()}--node-monitor-grace-period=20s` }),
        command("w1", { stdin: "HTTP2_READ_IDLE_TIMEOUT_SECONDS=5 HTTP2_PING_TIMEOUT_SECONDS=5" }),
    ],
    "replicas that share a volume, and are recreated": [
        deployment("web", { strategy: { type: "Recreate" } }, podSpec({}, { volumes: [claim] })),
        service("web"),
        budget("web"),
    ],
    "a Service for metrics and health checks": [
        deployment("web", {}, { containers: [{ ...silent, readinessProbe: undefined, ports: [healthz] }] }),
        object("core/v1:Service", "web", {
            selector: { app: "web" },
            ports: [{ port: 8081 }, { name: "metrics", port: 90 }],
        }),
        budget("web"),
    ],
    "a port for metrics only": [
        deployment("web", {}, { containers: [{ ...silent, readinessProbe: undefined, ports: [{ name: "metrics" }] }] }),
        budget("web"),
    ],
    "a sidecar that outlives the application": [
        deployment("web", {}, podSpec({}, { initContainers: [{ ...silent, restartPolicy: "Always" }] })),
        service("web"),
        budget("web"),
    ],
    "selectors with expressions": [
        deployment("web"),
        deployment("cart"),
        budget("web", pdbSelecting("In", "web")),
        budget("others", pdbSelecting("NotIn", "web")),
    ],
    "an autoscaler of another kind of workload": [
        deployment("web"),
        budget("web", { minAvailable: 2 }),
        autoscaler("web", { minReplicas: 2, scaleTargetRef: { kind: "StatefulSet", name: "web" } }),
    ],
    "a Service for an external name": [
        deployment("web"),
        budget("web"),
        { ...service("db"), properties: { spec: { type: "ExternalName", selector: { app: "db" } } } },
    ],
};

describe("rules find nothing when any part is unknown of", () => {
    for (const [title, good] of Object.entries(BARELY_GOOD)) {
        it(title, () => {
            const found = [good, ...stacksWithUnknownParts(good)].flatMap((stack) =>
                RULES.flatMap((rule) => findingsOf(rule, stack).map(({ message }) => message)),
            );
            assert.deepEqual(found, []);
        });
    }
});

describe("rules decide what does not depend on an unknown value", () => {
    const broken = (...stack: GraphResource[]) =>
        RULES.filter((rule) => findingsOf(rule, stack).length > 0).map(({ name }) => name);

    it("a single load balancer, when only that host gets an unknown text", () => {
        const stack = [command("lb1", { stdin: haproxy() }), command("lb1", { create: UNKNOWN, stdin: UNKNOWN })];
        assert.deepEqual(broken(...stack), ["two-load-balancers"]);
    });

    it("a short grace period, when known kubelets are too slow for it", () => {
        const stdin = "--node-monitor-grace-period=9s HTTP2_READ_IDLE_TIMEOUT_SECONDS=5 HTTP2_PING_TIMEOUT_SECONDS=5";
        assert.deepEqual(broken(command("cp1", { stdin }), command("w1", { stdin: UNKNOWN })), ["node-patience"]);
    });

    it("the text of a command whose connection and standard input are unknown", () => {
        const properties = { connection: UNKNOWN, stdin: UNKNOWN, create: "kubeadm init; password=hunter2hunter2" };
        assert.deepEqual(broken(command("cp1", properties)).sort(), ["etcd-protected", "no-secret-in-command-text"]);
    });

    it("a missing host key, when the address is unknown", () => {
        assert.deepEqual(broken(command("w1", { connection: { host: UNKNOWN }, stdin: UNKNOWN })), ["host-key-pinned"]);
    });

    it("the pods of a workload whose image and namespace are unknown", () => {
        const web = deployment("web", {}, { containers: [{ ...silent, image: UNKNOWN }] });
        const properties = { ...(web.properties as object), metadata: { name: "web", namespace: UNKNOWN } };
        const front = {
            ...service("web"),
            properties: { ...service("web").properties, metadata: properties.metadata },
        };
        assert.deepEqual(broken({ ...web, properties }, front).sort(), [
            "budget-present",
            "pre-stop",
            "spread-over-nodes",
        ]);
    });
});

describe("a rule whose finding an unknown value hides", () => {
    const strict = {
        maxSkew: 1,
        topologyKey: "kubernetes.io/hostname",
        whenUnsatisfiable: "DoNotSchedule",
        labelSelector: {},
    };
    const probe = { tcpSocket: { port: 8080 } };
    const volumeMounts = [{ name: "data", mountPath: "/data" }];
    const FAULTY: Record<string, readonly GraphResource[]> = {
        "unprepared replicas": [
            deployment(
                "web",
                { strategy: { type: "Recreate" } },
                { containers: [{ name: "app", image: "app", ports: [{ containerPort: 8080 }] }] },
            ),
            service("web"),
        ],
        "one replica behind an Ingress": [
            deployment(
                "web",
                { replicas: 1 },
                podSpec({ readinessProbe: probe, livenessProbe: probe }, { terminationGracePeriodSeconds: 5 }),
            ),
            service("web"),
            ingress("web"),
            budget("web", { minAvailable: 1, unhealthyPodEvictionPolicy: "IfHealthyBudget" }),
        ],
        "data, a strict spread and two PDBs": [
            deployment(
                "web",
                {},
                podSpec(
                    { volumeMounts },
                    { volumes: [{ name: "data", emptyDir: {} }], topologySpreadConstraints: [strict] },
                ),
            ),
            autoscaler("web", { minReplicas: 1 }),
            budget("one", {}, "web"),
            budget("two", {}, "web"),
        ],
        "a single replica and a typo": [deployment("web", { replicas: 1 }), service("typo")],
        "a command": [
            command("cp1", {
                connection: { host: "cp1" },
                create: "kubeadm init; password=hunter2hunter2",
                delete: "x",
                triggers: [1],
            }),
        ],
    };

    for (const [title, stack] of Object.entries(FAULTY)) {
        it(`counts as not checked: ${title}`, () => {
            const broken = RULES.filter((rule) => findingsOf(rule, stack).length > 0);
            assert.ok(broken.length > 1);
            for (const hidden of stacksWithUnknownParts(stack)) {
                const silent = broken.filter((rule) => {
                    const { findings, skipped } = evaluate(rule, hidden);
                    return findings.length + skipped.length === 0;
                });
                assert.deepEqual(
                    silent.map(({ name }) => name),
                    [],
                    JSON.stringify(hidden.find((each) => !stack.includes(each))),
                );
            }
        });
    }

    it("still reports other objects, whichever kind is wholly unknown", () => {
        const stack = FAULTY["one replica behind an Ingress"];
        const found = (all) => RULES.flatMap((rule) => findingsOf(rule, all).map(({ message }) => message));
        for (const { type } of [...stack, autoscaler("web"), object("example.com/v1:Thing", "x", {})])
            assert.deepEqual(found([...stack, { ...command("x", {}), type, properties: UNKNOWN }]), found(stack), type);
    });
});
