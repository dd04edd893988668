import assert from "node:assert/strict";
import type { PlanOptions } from "../../../../../maintenance/actions/reboot/planReboot";
import { checkedReboot } from "../../../../fakes/checkedPlans";
import { REBOOT } from "../../../../../maintenance/actions/reboot/reboot";
import { impactOf } from "../../../../../maintenance/drain/checks/impact";
import type { SinglePod } from "../../../../../maintenance/ports/pods";
import { planSchema } from "../../../../../maintenance/engine/plan";
import { planText } from "../../../../../maintenance/rolling/planText";
import { samplePod, sampleDisruptionFacts } from "../../checks/disruption/sampleDisruptionFacts";

const single = (name: string, node: string, owner: string, obstacle?: string): SinglePod => ({
    namespace: "shop",
    name,
    uid: name,
    node,
    owner,
    obstacle,
});
const web = single("web-1", "w1", "Deployment/web");
const database = single("db-0", "w2", "StatefulSet/db", "is no Deployment");
const pods = [
    samplePod("w1", "web-1", { owner: "Deployment/web" }),
    samplePod("w2", "db-0", { owner: "StatefulSet/db" }),
];

function plan(
    surge: boolean,
    change: Parameters<typeof sampleDisruptionFacts>[0] = {},
    more: Partial<PlanOptions> = {},
) {
    return checkedReboot(sampleDisruptionFacts({ pods, singles: [web, database], ...change }), {
        selection: { hosts: [], roles: ["worker"], onlyRequired: false },
        maxParallelWorkers: 1,
        policy: "block",
        surge,
        runId: "run-1",
        ...more,
    });
}

describe("the plan for single-replica pods", () => {
    const details = (surge, change = {}) =>
        impactOf(sampleDisruptionFacts({ pods, singles: [web, database], ...change }), ["w1", "w2"], { surge }).map(
            ({ workload, detail }) => `${workload}: ${detail}`,
        );
    const helpless = "StatefulSet/db: cannot surge, because it is no Deployment";

    it("names a pod without a controller, and a Job's last attempt, in the impact and not as warnings", () => {
        const change = {
            pods: [samplePod("w1", "tool", { owner: "" }), samplePod("w1", "copy-1", { owner: "Job/copy" })],
            obstacles: [
                { pod: "shop/copy-1", node: "w1", isPermanent: false, failsJob: true, why: "is the last attempt" },
            ],
        };
        assert.deepEqual(details(false, change), [
            "Pod/tool: has no controller, so it would not be recreated",
            "Job/copy: has a pod that is the last attempt",
        ]);
        assert.deepEqual(plan(false, change).warnings, []);
    });

    it("warns about each by name, and says where --no-surge is the cause", () => {
        const planned = plan(false);
        assert.ok(planned.kind === "plan");
        assert.deepEqual(details(false), [
            helpless,
            "Deployment/web: is evicted; quorate starts the replacement first, except with --no-surge",
        ]);
        assert.equal(planned.plan.surged, undefined);
    });

    it("names the Deployments that surge, and warns of the others", () => {
        const planned = plan(true);
        assert.ok(planned.kind === "plan");
        assert.deepEqual(details(true), [helpless]);
        assert.deepEqual(planned.plan.surged, ["Deployment shop/web on w1"]);
        assert.match(planText(planned.plan, REBOOT), /^New pod first: Deployment shop\/web on w1$/m);
        assert.deepEqual(planSchema.parse(JSON.parse(JSON.stringify(planned.plan))), planned.plan);
    });

    it("omits hosts that stay up", () => {
        const selection = { hosts: ["w3"], roles: [], onlyRequired: false };
        for (const surge of [true, false]) {
            const planned = plan(surge, {}, { selection });
            assert.ok(planned.kind === "plan");
            assert.deepEqual([planned.warnings, planned.plan.surged], [[], undefined]);
        }
    });

    it("is not blocked by an exhausted PDB if the pod is not evicted", () => {
        const blocked = [{ pod: pods[0]!, budget: "shop/web", reason: "needs 1 healthy pod and has 1" }];
        assert.equal(plan(false, { blocked }).kind, "refused");
        const planned = plan(true, { blocked }, { policy: "skip" });
        assert.ok(planned.kind === "plan");
        assert.deepEqual(planned.plan.skipped, []);
        const other = plan(true, { blocked: [{ ...blocked[0]!, pod: pods[1]! }] });
        assert.equal(other.kind, "refused");
    });
});
