import assert from "node:assert/strict";
import { gatherDisruptionFacts } from "../../../../../maintenance/checks/facts/disruption/gatherDisruptionFacts";
import { checkedReboot } from "../../../../fakes/checkedPlans";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { sampleDisruptionFacts } from "./sampleDisruptionFacts";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { idleWorld } from "../../engine/simulation/world";

const REASON = "cannot verify that the ingress controller has loaded its routes";

describe("an ingress check that would be inconclusive", () => {
    const warnings = (hosts: readonly string[]) => {
        const selection = { hosts, roles: [], onlyRequired: false };
        const options = { selection, maxParallelWorkers: 1, policy: "block", surge: false, runId: "run-1" } as const;
        const planned = checkedReboot(sampleDisruptionFacts({ whyIngressInconclusive: REASON }), options);
        assert.ok(planned.kind === "plan");
        return planned.warnings;
    };

    it("is a warning in the plan, not a refusal", () => {
        assert.deepEqual(warnings([]), [`the ingress verification will check no route: ${REASON}`]);
    });

    it("is not reported if no ingress host goes down", () => {
        assert.deepEqual(warnings(["w1", "lb1"]), []);
    });

    it("is evaluated only before a plan, and a failed query counts as inconclusive", async () => {
        const world = idleWorld(sampleInventory());
        const ports = simPorts(world, random(1), () => undefined);
        const gather = (wanted = {}) =>
            gatherDisruptionFacts(world.inventory, ports, {
                drained: [],
                rebootRequiredOf: [],
                inProgress: [],
                ...wanted,
            });
        const beforePlan = { report: () => undefined };
        ports.hosts.whyIngressInconclusive = () => Promise.resolve(REASON);
        const drained = ["cp1"];
        assert.equal((await gather({ drained })).whyIngressInconclusive, undefined);
        assert.equal((await gather({ drained, beforePlan })).whyIngressInconclusive, REASON);
        assert.equal(
            (await gather({ drained: ["w1"], beforePlan })).whyIngressInconclusive,
            undefined,
            "no ingress host goes",
        );
        ports.hosts.whyIngressInconclusive = () => Promise.reject(new Error("no load balancer can probe"));
        assert.equal((await gather({ drained, beforePlan })).whyIngressInconclusive, "no load balancer can probe");
    });
});
