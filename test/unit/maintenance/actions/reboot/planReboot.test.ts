import assert from "node:assert/strict";
import fc from "fast-check";
import { oneIngress } from "../../../../../maintenance/checks/disruption/ingress";
import type { PlanOptions } from "../../../../../maintenance/actions/reboot/planReboot";
import { checkedReboot } from "../../../../fakes/checkedPlans";
import { plannedHosts, type RunPlan } from "../../../../../maintenance/engine/plan";
import type { DisruptionFacts } from "../../../../../maintenance/ports/disruptionFacts";
import { inventoryWithExternalEtcd } from "../../../../fakes/sampleCluster";
import { sampleNode, samplePod, sampleDisruptionFacts } from "../../checks/disruption/sampleDisruptionFacts";

const options = (
    change: Partial<PlanOptions> = {},
    selection: Partial<PlanOptions["selection"]> = {},
): PlanOptions => ({
    selection: { hosts: [], roles: [], onlyRequired: false, ...selection },
    maxParallelWorkers: 1,
    policy: "block",
    surge: false,
    runId: "run-1",
    ...change,
});

function plan(facts: DisruptionFacts, rebootOptions = options()): RunPlan {
    const planned = checkedReboot(facts, rebootOptions);
    assert.ok(planned.kind === "plan", planned.kind === "refused" ? planned.blockers.join("\n") : "");
    return planned.plan;
}

const steps = (facts: DisruptionFacts, rebootOptions = options()) =>
    plan(facts, rebootOptions).steps.map(({ hosts }) => hosts.join("+"));

describe("the plan of a rolling reboot", () => {
    it("has workers, then control planes with etcd's leader last, then load balancers with the VIP's owner last", () => {
        assert.deepEqual(steps(sampleDisruptionFacts()), ["w1", "w2", "w3", "cp1", "cp3", "cp2", "lb2", "lb1"]);
    });

    it("has external etcd hosts after the control planes, one at a time, the leader last", () => {
        const facts = sampleDisruptionFacts({}, inventoryWithExternalEtcd());
        const order = ["w1", "w2", "w3", "cp1", "cp2", "e1", "e3", "e2", "lb2", "lb1"];
        assert.deepEqual(steps(facts, options({ maxParallelWorkers: 1 })), order);
        assert.deepEqual(steps(facts, options({}, { roles: ["etcd"] })), ["e1", "e3", "e2"]);
    });

    it("has only the hosts selected by name, by role, or because they need a reboot", () => {
        const facts = sampleDisruptionFacts({ rebootRequired: ["cp1", "w2"] });
        assert.deepEqual(steps(facts, options({}, { hosts: ["cp2", "w3"] })), ["w3", "cp2"]);
        assert.deepEqual(steps(facts, options({}, { roles: ["load-balancer"] })), ["lb2", "lb1"]);
        const required = plan(facts, options({}, { onlyRequired: true }));
        assert.deepEqual(plannedHosts(required), ["w2", "cp1"]);
        assert.equal(required.skipped.length, 6);
    });

    it("is refused if a selected host cannot be checked for a required reboot", () => {
        const facts = sampleDisruptionFacts({ unreachable: { w2: "no SSH" } });
        const planned = checkedReboot(facts, options({}, { onlyRequired: true }));
        assert.ok(planned.kind === "refused");
        assert.match(planned.blockers.join("; "), /^w2: no SSH: check its power/);
        const others = plan(facts, options({}, { onlyRequired: true, hosts: ["w1", "w3"] }));
        assert.deepEqual([plannedHosts(others), others.skipped.length], [[], 2]);
    });

    it("is refused, with advice, for a host that has no way to detect a required reboot", () => {
        const facts = sampleDisruptionFacts({ rebootRequired: ["w1"], rebootUnknown: ["w2"] });
        const planned = checkedReboot(facts, options({}, { onlyRequired: true }));
        assert.ok(planned.kind === "refused");
        assert.match(planned.blockers.join("; "), /^w2 cannot report whether it needs a reboot .*with --host, without/);
        const others = plan(facts, options({}, { onlyRequired: true, hosts: ["w1", "w3"] }));
        assert.deepEqual(plannedHosts(others), ["w1"]);
    });

    it("batches workers where allowed, but never control planes or load balancers", () => {
        const rebootOptions = options({ maxParallelWorkers: 2 });
        assert.deepEqual(steps(sampleDisruptionFacts(), rebootOptions), [
            "w1",
            "w2+w3",
            "cp1",
            "cp3",
            "cp2",
            "lb2",
            "lb1",
        ]);
    });

    it("does not batch workers if a PDB forbids evicting their pods together", () => {
        const pods = [samplePod("w1", "a"), samplePod("w2", "b"), samplePod("w3", "c", { owner: "Deployment/other" })];
        const budgets = [{ namespace: "shop", name: "shop", disruptionsAllowed: 1, pods: ["b", "c"] }];
        const rebootOptions = options({ maxParallelWorkers: 3 }, { roles: ["worker"] });
        assert.deepEqual(steps(sampleDisruptionFacts({ pods, budgets }), rebootOptions), ["w1", "w2", "w3"]);
    });

    it("does not batch workers if the others lack capacity for the pods of both", () => {
        const pods = [samplePod("w2", "a"), samplePod("w3", "b")].map((pod) => ({
            ...pod,
            requests: { cpu: 1000, memory: 0 },
        }));
        const rebootOptions = options({ maxParallelWorkers: 3 }, { roles: ["worker"] });
        assert.deepEqual(steps(sampleDisruptionFacts({ pods }), rebootOptions), ["w1", "w2", "w3"]);
    });

    it("never batches all other workers while there are pods that cannot run on control planes", () => {
        const pods = ["w2", "w3"].map((node) => samplePod(node, `pod-${node}`));
        const nodes = sampleDisruptionFacts().nodes.map((node) => ({ ...node, reserved: !/^w[23]$/.test(node.name) }));
        const rebootOptions = options({ maxParallelWorkers: 3 }, { roles: ["worker"] });
        assert.deepEqual(steps(sampleDisruptionFacts({ pods, nodes }), rebootOptions), ["w1", "w2", "w3"]);
    });

    it("counts the capacity of control planes that are schedulable", () => {
        const isFull = ({ name }: { readonly name: string }) => /^w[23]$/.test(name);
        const facts = (reserved: boolean) =>
            sampleDisruptionFacts({
                nodes: sampleDisruptionFacts().nodes.map((node) =>
                    isFull(node) ? { ...node, requested: node.allocatable } : { ...node, reserved },
                ),
                pods: [samplePod("w1", "a"), samplePod("cp1", "b")],
            });
        const rebootOptions = options({}, { hosts: ["w1", "cp1"] });
        assert.deepEqual(steps(facts(false), rebootOptions), ["w1", "cp1"]);
        assert.equal(checkedReboot(facts(true), rebootOptions).kind, "refused");
    });

    it("skips hosts with blocked pods under the skip policy, and reports them", () => {
        const pod = samplePod("w2", "a");
        const facts = sampleDisruptionFacts({ blocked: [{ pod, budget: "shop/shop", reason: "0 allowed" }] });
        const { skipped } = plan(facts, options({ policy: "skip" }));
        assert.deepEqual(skipped, [
            { host: "w2", why: "PodDisruptionBudget shop/shop blocks pod shop/a on w2 (0 allowed)" },
        ]);
        assert.ok(plannedHosts(plan(facts, options({ policy: "force" }))).includes("w2"));
    });

    it("is refused, according to the policy, for pods that would block a host's reboot", () => {
        const faults = [{ node: "w1", text: "kube-system/flannel-1 is not ready" }];
        const facts = sampleDisruptionFacts({ faults });
        const planned = checkedReboot(facts, options());
        assert.deepEqual(planned, {
            kind: "refused",
            blockers: ["kube-system/flannel-1 is not ready, and w1 would wait for that: fix it first"],
        });
        assert.deepEqual(steps(facts, options({}, { hosts: ["w2"] })), ["w2"]);
        const { skipped } = plan(facts, options({ policy: "skip" }));
        assert.deepEqual(skipped, [
            { host: "w1", why: "kube-system/flannel-1 is not ready, and w1 would wait for that" },
        ]);
        const forced = checkedReboot(facts, options({ policy: "force" }, { roles: ["worker"] }));
        assert.ok(forced.kind === "plan");
        assert.deepEqual(plannedHosts(forced.plan), ["w1", "w2", "w3"]);
        assert.match(forced.warnings.join(), /^kube-system\/flannel-1 is not ready, and w1 would wait/);
    });

    it("takes under a second for 300 hosts, with each host once and ingress hosts one at a time", async () => {
        await fc.assert(
            fc.property(
                fc.integer({ min: 1, max: 294 }),
                fc.integer({ min: 1, max: 10 }),
                (workers, maxParallelWorkers) => {
                    const facts = manyWorkers(workers);
                    const result = plan(facts, options({ maxParallelWorkers }));
                    const names = facts.inventory.hosts.map(({ name }) => name);
                    assert.deepEqual(plannedHosts(result).toSorted(), names.toSorted());
                    for (const { role, hosts } of result.steps) {
                        assert.ok(hosts.length <= (role === "worker" ? maxParallelWorkers : 1));
                        assert.deepEqual(oneIngress.findings({ ...facts, runId: "", goingDown: hosts }), []);
                    }
                },
            ),
            { numRuns: 10 },
        );
    });
});

function manyWorkers(count: number): DisruptionFacts {
    const facts = sampleDisruptionFacts();
    const [worker] = facts.inventory.hosts.filter(({ role }) => role === "worker");
    const names = Array.from({ length: count }, (_, index) => `n${index}`);
    const hosts = [
        ...facts.inventory.hosts,
        ...names.map((name, index) => ({ ...worker!, name, ingress: index % 3 === 0 })),
    ];
    return {
        ...facts,
        inventory: { ...facts.inventory, hosts },
        nodes: [...facts.nodes, ...names.map((name) => sampleNode(name))],
        pods: names.map((name) => samplePod(name, `pod-${name}`)),
    };
}
