import assert from "node:assert/strict";
import fc from "fast-check";
import type { PlainWorkloadArgs } from "../../../../components/workload/workloadArgs";
import { workloadObjects } from "../../../../components/workload/workloadObjects";
import { ConfigError } from "../../../../model/configError";
import { parseWorkload } from "./parsed";
import { type Changeable, workloadArgs } from "./sampleArgs";

/** The generated arguments: small numbers, so that valid and invalid combinations are both common. */
interface Generated {
    readonly replicas: number | undefined;
    readonly autoscaling: { readonly min: number; readonly max: number } | undefined;
    readonly maxUnavailable: number;
    readonly preStop: number;
    readonly app: number;
    readonly grace: number | undefined;
    readonly readiness: { readonly period: number; readonly failures: number };
    readonly liveness: { readonly period: number; readonly failures: number };
}

const small = fc.integer({ min: 0, max: 6 });
const pace = fc.record({ period: fc.integer({ min: 1, max: 12 }), failures: fc.integer({ min: 1, max: 6 }) });
const sometimes = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined });
const drawn: fc.Arbitrary<Generated> = fc.record({
    replicas: sometimes(small),
    autoscaling: sometimes(fc.record({ min: small, max: small })),
    maxUnavailable: small,
    preStop: fc.integer({ min: 1, max: 60 }),
    app: fc.integer({ min: 1, max: 60 }),
    grace: sometimes(fc.integer({ min: 1, max: 180 })),
    readiness: pace,
    liveness: pace,
});

/** Whether the arguments are valid, stated independently of the component. */
function isValid({
    replicas,
    autoscaling,
    maxUnavailable,
    preStop,
    app,
    grace,
    readiness,
    liveness,
}: Generated): boolean {
    if (replicas !== undefined && autoscaling !== undefined) return false;
    const fewest = autoscaling === undefined ? (replicas ?? 3) : autoscaling.min;
    const most = autoscaling === undefined ? fewest : autoscaling.max;
    return (
        (autoscaling === undefined || fewest >= 1) &&
        most >= fewest &&
        maxUnavailable >= 1 &&
        (most < 2 || maxUnavailable < Math.max(2, fewest)) &&
        (grace === undefined || preStop + app < grace) &&
        liveness.period > readiness.period &&
        liveness.period * liveness.failures > readiness.period * readiness.failures
    );
}

function argsOf({ replicas, autoscaling, maxUnavailable, preStop, app, grace, readiness, liveness }: Generated) {
    const every = ({ period, failures }: Generated["readiness"]) => ({ period: `${period}s`, failures });
    return {
        ...workloadArgs(),
        ...(replicas !== undefined && { replicas }),
        ...(autoscaling !== undefined && { autoscaling }),
        maxUnavailable,
        drain: { preStop: `${preStop}s`, app: `${app}s`, ...(grace !== undefined && { grace: `${grace}s` }) },
        probes: { readiness: { path: "/", ...every(readiness) }, liveness: every(liveness) },
    };
}

/** The objects for accepted arguments; undefined for refused ones, after checking the refusal. */
function render(args: PlainWorkloadArgs): Changeable {
    try {
        return workloadObjects(parseWorkload("shop", args));
    } catch (error) {
        assert.ok(error instanceof ConfigError, String(error));
        assert.ok(error.problems.length > 0);
        for (const { path, message } of error.problems) assert.ok(path !== "" && message !== "");
        return undefined;
    }
}

describe("for any arguments, a workload", () => {
    it("is accepted if and only if they are valid", async () => {
        await fc.assert(
            fc.property(drawn, (given) => assert.equal(render(argsOf(given)) !== undefined, isValid(given))),
            { numRuns: 1000 },
        );
    });
});

describe("for any accepted arguments, a workload", () => {
    const assertInvariant = (invariant: (objects: Changeable) => void) =>
        fc.assert(
            fc.property(drawn.filter(isValid), (given) => invariant(render(argsOf(given)))),
            { numRuns: 200 },
        );
    const podOf = (objects: Changeable) => objects.deployment.spec.template.spec;

    it("lets drains evict at least one pod, and keeps one of several", async () => {
        await assertInvariant(({ deployment, autoscaler, budget }) => {
            const fewest: number = deployment.spec.replicas ?? autoscaler.spec.minReplicas;
            if ((deployment.spec.replicas ?? autoscaler.spec.maxReplicas) < 2) return assert.equal(budget, undefined);
            assert.ok(budget.spec.maxUnavailable >= 1);
            assert.ok(Math.max(2, fewest) - budget.spec.maxUnavailable >= 1);
        });
    });

    it("gets SIGTERM before it is killed", async () => {
        await assertInvariant((objects) => {
            const { terminationGracePeriodSeconds, containers } = podOf(objects);
            assert.ok(containers[0].lifecycle.preStop.sleep.seconds < terminationGracePeriodSeconds);
        });
    });

    it("leaves the Service before it is restarted", async () => {
        await assertInvariant((objects) => {
            const [{ readinessProbe, livenessProbe }] = podOf(objects).containers;
            const limit = (probe: Changeable) => probe.periodSeconds * probe.failureThreshold;
            assert.ok(limit(livenessProbe) > limit(readinessProbe));
            assert.ok(livenessProbe.periodSeconds > readinessProbe.periodSeconds);
        });
    });

    it("sets its number of replicas in one place", async () => {
        await assertInvariant(({ deployment, autoscaler }) => {
            assert.equal("replicas" in deployment.spec, autoscaler === undefined);
        });
    });

    it("selects exactly its own pods", async () => {
        await assertInvariant(({ deployment, service, budget }) => {
            const { labels } = deployment.spec.template.metadata;
            for (const selector of [
                deployment.spec.selector.matchLabels,
                service.spec.selector,
                ...(budget ? [budget.spec.selector.matchLabels] : []),
            ]) {
                assert.ok(Object.keys(selector).length > 0);
                for (const [key, value] of Object.entries(selector)) assert.equal(labels[key], value);
            }
        });
    });
});
