import assert from "node:assert/strict";
import type { PlainWorkloadArgs } from "../../../../components/workload/workloadArgs";
import { Duration } from "../../../../model/duration";
import { parseWorkload } from "./parsed";
import { type Changeable, accepts, problemsOf, refuses, workloadArgs } from "./sampleArgs";
import { METRICS } from "./sampleAutoscaling";
import { REPLICATED_REFUSALS } from "./sharedRefusals";

const parse = (args: PlainWorkloadArgs) => parseWorkload("shop", args);

describe("a workload refuses", () => {
    refuses(workloadArgs, parse, [
        ...REPLICATED_REFUSALS,
        [
            "an autoscaler whose maximum is below its minimum",
            (a) => (a.autoscaling = { min: 4, max: 3 }),
            "autoscaling.max",
            /3 is less than the minimum 4/,
        ],
        [
            "a PDB that allows evicting the autoscaler's minimum",
            (a) => Object.assign(a, { autoscaling: { min: 2, max: 9 }, maxUnavailable: 2 }),
            "maxUnavailable",
            /all 2 replicas that the autoscaler can scale down to/,
        ],
        [
            "replicas together with an autoscaler",
            (a) => Object.assign(a, { autoscaling: { min: 2, max: 9 }, replicas: 4 }),
            "replicas",
            /4 conflicts with autoscaling/,
        ],
        [
            "a metric without the key that its type names",
            (a) => (a.autoscaling = { min: 2, max: 3, metrics: [{ ...METRICS[0], type: "Pods" }] }),
            "autoscaling.metrics[0].pods",
            /is missing; the type Pods needs it/,
        ],
        ["no metric", (a) => (a.autoscaling = { min: 2, max: 3, metrics: [] }), "autoscaling.metrics", /is empty/],
        [
            "a misspelled key of behavior",
            (a) => (a.autoscaling = { min: 2, max: 3, behavior: { scaledown: {} } }),
            "autoscaling.behavior",
            /scaleDown/,
        ],
        [
            "a memory utilization without requests",
            (a) =>
                Object.assign(a, {
                    autoscaling: { min: 2, max: 9, metrics: [METRICS[0]] },
                    resources: { qos: "bestEffort" },
                }),
            "resources.qos",
            /memory request/,
        ],
        [
            "an autoscaler without CPU requests",
            (a) => Object.assign(a, { autoscaling: { min: 2, max: 9 }, resources: { qos: "bestEffort" } }),
            "resources.qos",
            /has no CPU/,
        ],
        ["an Ingress without a host", (a) => (a.ingress = {}), "ingress.host", /is missing; set the host name/],
        [
            "an Ingress with an invalid host",
            (a) => (a.ingress = { host: "a b" }),
            "ingress.host",
            /"a b" is not a DNS name/,
        ],
        [
            "an Ingress to an unknown port",
            (a) => (a.ingress = { host: "shop.example", port: "admin" }),
            "ingress.port",
            /"admin" is not one of the ports; write one of http/,
        ],
        [
            "an Ingress path without a slash",
            (a) => (a.ingress = { host: "shop.example", path: "shop" }),
            "ingress.path",
            /start it with "\/"/,
        ],
        ["a name that is too long", (a) => (a.name = "a".repeat(64)), "name", /at most 63/],
    ]);

    it("all invalid fields and cross-field rules together, under the component's name", () => {
        const args: Changeable = workloadArgs();
        args.image = "shop";
        args.drain = { preStop: "30s", grace: "20s" };
        args.ingress = { host: "shop.example", port: "admin" };
        delete args.probes.readiness.path;
        const paths = problemsOf(() => parse(args)).map(({ path }) => path);
        assert.deepEqual(paths.sort(), ["drain.grace", "image", "ingress.port", "probes.readiness.path"]);
        assert.throws(() => parse(args), /^ConfigError: HaWorkload shop: 4 problems/);
    });

    it("nothing in a rule that depends on an invalid field", () => {
        const args: Changeable = workloadArgs();
        args.ports = "http";
        assert.deepEqual(
            problemsOf(() => parse(args)).map(({ path }) => path),
            ["ports"],
        );
    });
});

describe("a workload accepts", () => {
    accepts(workloadArgs, parse, {
        "only the required arguments": () => undefined,
        "an image by its digest": (a) => (a.image = `shop@sha256:${"0".repeat(64)}`),
        "an image by tag and digest": (a) => (a.image = `shop:latest@sha256:${"0".repeat(64)}`),
        "an image of a registry with a port": (a) => (a.image = "registry.example:5000/shop:1"),
        "root, if it is requested explicitly": (a) => (a.security = { root: true, user: 0 }),
        "a critical add-on": (a) =>
            Object.assign(a, {
                namespace: "kube-system",
                criticalAddon: true,
                priorityClassName: "system-cluster-critical",
            }),
        "a host with a wildcard": (a) => (a.ingress = { host: "*.shop.example" }),
        "best effort": (a) => (a.resources = { qos: "bestEffort" }),
        "custom metrics without requests": (a) =>
            Object.assign(a, {
                autoscaling: { min: 2, max: 9, metrics: METRICS.slice(2) },
                resources: { qos: "bestEffort" },
            }),
        "an autoscaler with equal minimum and maximum": (a) => (a.autoscaling = { min: 2, max: 2 }),
        "a separate liveness path and port": (a) => (a.probes.liveness = { path: "/alive", port: "http" }),
    });

    it("times as text or as durations", () => {
        const drain = { preStop: Duration.seconds(12), app: "20s" };
        assert.equal(parse({ ...workloadArgs(), drain }).drain.preStop.wholeSeconds, 12);
    });

    it("the component's name, or an explicit name", () => {
        assert.equal(parse(workloadArgs()).name, "shop");
        assert.equal(parse({ ...workloadArgs(), name: "front" }).name, "front");
    });
});
