import assert from "node:assert/strict";
import type { PlainIngressArgs } from "../../../../components/workload/ingressArgs";
import { ingressObjects } from "../../../../components/workload/ingressObjects";
import { Duration } from "../../../../model/duration";
import { parseIngressProxy } from "./parsed";
import { type Changeable, accepts, ingressArgs, refuses } from "./sampleArgs";

const parse = (args: PlainIngressArgs) => parseIngressProxy("proxy", args);

function objects(change: (args: Changeable) => void = () => undefined): Changeable {
    const args = ingressArgs();
    change(args);
    return ingressObjects(parse(args));
}

const pod = (change?: (args: Changeable) => void) => objects(change).daemonSet.spec.template.spec;

describe("HaIngress refuses", () => {
    refuses(ingressArgs, parse, [
        [
            "a drain that finishes just as the load balancers detect it",
            (a) => Object.assign(a, { drain: "4s", balancerNotices: "4s" }),
            "drain",
            /4s is over before the load balancers detect the shutdown, which takes 4s/,
        ],
        [
            "replacing the next pod before the load balancers use this one",
            (a) => Object.assign(a, { minReady: "3s", balancerNotices: "4s" }),
            "minReady",
            /return this one to rotation only after 4s/,
        ],
        [
            "a grace period within the drain",
            (a) => (a.grace = "10s"),
            "grace",
            /10s kills the controller before its drain/,
        ],
        ["no drain", (a) => delete a.drain, "drain", /is missing; write a duration/],
        ["no health check", (a) => delete a.health, "health", /is missing; set \{ port, path \}/],
        ["no ports", (a) => (a.ports = []), "ports", /is empty; write at least one port/],
        ["a missing host port", (a) => delete a.ports[0].hostPort, "ports[0].hostPort", /is missing/],
        [
            "two ports on the same host port",
            (a) => a.ports.push({ name: "https", containerPort: 9443, hostPort: 80 }),
            "ports[1].hostPort",
            /80 is already ports\[0\]/,
        ],
        [
            "a port with one of the controller's reserved names",
            (a) => Object.assign(a, { metricsPort: 9911, ports: [{ ...a.ports[0], name: "metrics" }] }),
            "ports[0].name",
            /"metrics" is the name of a built-in port of the controller/,
        ],
        ["no rights", (a) => delete a.rules, "rules", /is missing; list the controller's RBAC permissions/],
        ["an empty list of RBAC rules", (a) => (a.rules = []), "rules", /could not read any Ingress/],
        ["no class", (a) => delete a.ingressClass, "ingressClass", /is missing; write \{ name, controller \}/],
        [
            "a controller without a domain",
            (a) => (a.ingressClass.controller = "proxy"),
            "ingressClass.controller",
            /use DOMAIN\/NAME/,
        ],
        ["an ordinary priority", (a) => (a.priorityClassName = "high"), "priorityClassName", /./],
        ["a mutable image tag", (a) => (a.image = "proxy:latest"), "image", /"latest"/],
        ["a mutable image tag for the gate", (a) => (a.gate = { image: "gate" }), "gate.image", /has no tag/],
        ["user ID 0", (a) => (a.security = { user: 0 }), "security.user", /root: true/],
        ["a namespace: it lives in kube-system", (a) => (a.namespace = "shop"), "(top level)", /unknown "namespace"/],
        [
            "an admission rule without a message",
            (a) => (a.admission = [{ expression: "true" }]),
            "admission[0].message",
            /./,
        ],
        [
            "limits below requests",
            (a) => (a.resources.limits.memory = "1Mi"),
            "resources.limits.memory",
            /less than the 64Mi requested/,
        ],
    ]);
});

describe("the admission rules of HaIngress", () => {
    const rule = { expression: "!('x/y' in variables.annotations)", message: "x/y is not accepted; leave it out" };
    const admission = () => objects((args) => (args.admission = [rule])).admission;

    it("become a ValidatingAdmissionPolicy that fails closed", () => {
        const { policy, binding } = admission();
        assert.equal(policy.spec.failurePolicy, "Fail");
        assert.deepEqual(policy.spec.validations, [{ ...rule, reason: "Forbidden" }]);
        assert.deepEqual(policy.spec.matchConstraints.resourceRules, [
            {
                apiGroups: ["networking.k8s.io"],
                apiVersions: ["v1"],
                operations: ["CREATE", "UPDATE"],
                resources: ["ingresses"],
            },
        ]);
        assert.deepEqual(binding.spec, { policyName: policy.metadata.name, validationActions: ["Deny"] });
        for (const { metadata } of [policy, binding]) assert.ok(!("namespace" in metadata));
    });

    it("apply to Ingresses of its class or of none, and let older ones be deleted", () => {
        const expressions = admission().policy.spec.matchConditions.map(
            (one: { expression: string }) => one.expression,
        );
        assert.match(expressions[0], /!has\(object\.spec\.ingressClassName\) \|\| .* in \['', 'proxy'\]$/);
        assert.match(expressions[1], /'kubernetes\.io\/ingress\.class'.* in \['', 'proxy'\]$/);
        const annotations = (of: string) => `(has(${of}.metadata.annotations) ? ${of}.metadata.annotations : {})`;
        const goes = [
            "has(object.metadata.deletionTimestamp)",
            "oldObject != null",
            "object.spec == oldObject.spec",
            `${annotations("object")} == ${annotations("oldObject")}`,
        ];
        // An Ingress that is being deleted is still served, so its changes are validated.
        assert.equal(expressions[2], `!(${goes.join(" && ")})`);
    });

    it("create no policy when there are none", () => assert.equal(objects().admission, undefined));
});

describe("HaIngress accepts", () => {
    accepts(ingressArgs, parse, {
        "only the required arguments": () => undefined,
        "a drain longer than the load balancers' detection time": (a) => (a.balancerNotices = "9s"),
        durations: (a) => (a.drain = Duration.seconds(30)),
    });
});

describe("an ingress controller", () => {
    it("runs on every ingress node, including control planes and tainted nodes", () => {
        assert.deepEqual(pod().nodeSelector, { "node-role.kubernetes.io/ingress": "" });
        assert.deepEqual(pod().tolerations, [{ operator: "Exists" }]);
    });

    it("uses the pod network with host ports (TRAPS 63)", () => {
        assert.ok(!("hostNetwork" in pod()));
        assert.deepEqual(pod().containers[0].ports, [{ name: "http", containerPort: 9090, hostPort: 80 }]);
    });

    it("is replaced one node at a time, once the previous pod is back in rotation", () => {
        const { spec } = objects().daemonSet;
        assert.deepEqual(spec.updateStrategy, { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 1 } });
        assert.equal(spec.minReadySeconds, 10);
    });

    it("gets SIGTERM immediately, and SIGKILL long after its drain", () => {
        assert.ok(!("lifecycle" in pod().containers[0]));
        assert.equal(pod().terminationGracePeriodSeconds, 10 + 15);
        assert.equal(pod((args) => (args.grace = "40s")).terminationGracePeriodSeconds, 40);
    });

    it("has a readiness probe on its health path, and is restarted only if it accepts no connection", () => {
        const [proxy] = pod().containers;
        assert.deepEqual(proxy.readinessProbe.httpGet, { path: "/healthz", port: 9090 });
        assert.deepEqual(proxy.livenessProbe.tcpSocket, { port: 9090 });
        assert.deepEqual(proxy.startupProbe.tcpSocket, { port: 9090 });
    });

    it("may wait five minutes for the pod network before it counts as broken", () => {
        const [{ startupProbe }] = pod().containers;
        assert.equal(startupProbe.periodSeconds * startupProbe.failureThreshold, 300);
    });

    it("exposes its health and metrics ports only inside the cluster", () => {
        const [proxy] = pod((args) =>
            Object.assign(args, { health: { port: 9911, path: "/" }, metricsPort: 9912 }),
        ).containers;
        assert.deepEqual(proxy.ports, [
            { name: "http", containerPort: 9090, hostPort: 80 },
            { name: "health-check", containerPort: 9911 },
            { name: "metrics", containerPort: 9912 },
        ]);
    });

    it("starts only when its gate has succeeded, if it has one", () => {
        assert.ok(!("initContainers" in pod()));
        const [gate] = pod(
            (args) => (args.gate = { image: "gate:1", command: ["/reach"], args: ["dns"] }),
        ).initContainers;
        assert.deepEqual([gate.image, gate.command, gate.args], ["gate:1", ["/reach"], ["dns"]]);
        assert.deepEqual(gate.resources, pod().containers[0].resources);
    });

    it("is a critical add-on", () => {
        assert.equal(objects().daemonSet.metadata.namespace, "kube-system");
        assert.equal(pod().priorityClassName, "system-node-critical");
        const other = pod((args) => (args.priorityClassName = "system-cluster-critical"));
        assert.equal(other.priorityClassName, "system-cluster-critical");
    });

    it("has the listed RBAC permissions, through its own ServiceAccount", () => {
        const { serviceAccount, role, binding } = objects();
        assert.equal(serviceAccount.automountServiceAccountToken, true);
        assert.equal(pod().automountServiceAccountToken, true);
        assert.deepEqual(role.rules, ingressArgs().rules);
        assert.equal(binding.roleRef.name, role.metadata.name);
        assert.deepEqual(binding.subjects, [{ kind: "ServiceAccount", name: "proxy", namespace: "kube-system" }]);
        for (const { metadata } of [role, binding]) assert.ok(!("namespace" in metadata));
    });

    it("serves its class, and Ingresses without a class only if configured", () => {
        const { ingressClass } = objects();
        assert.deepEqual(
            [ingressClass.metadata.name, ingressClass.spec],
            ["proxy", { controller: "proxy.example/ingress" }],
        );
        assert.deepEqual(ingressClass.metadata.annotations, {});
        const byDefault = objects((args) => (args.ingressClass.default = true)).ingressClass;
        assert.deepEqual(byDefault.metadata.annotations, { "ingressclass.kubernetes.io/is-default-class": "true" });
    });
});
