import assert from "node:assert/strict";
import fc from "fast-check";
import { planReboot } from "../../../../maintenance/actions/reboot/planReboot";
import { REBOOT } from "../../../../maintenance/actions/reboot/reboot";
import { upgradeText } from "../../../../maintenance/actions/upgrade/upgradeText";
import { plannedHosts, readPlan } from "../../../../maintenance/engine/plan";
import { etcdZones } from "../../../../maintenance/rolling/preflight/preflight";
import { planText } from "../../../../maintenance/rolling/planText";
import { longestWaitingFirst } from "../../../../maintenance/rolling/unattendedOrder";
import { inventoryWithWorkers } from "../../../fakes/largeCluster";
import { OLD_RELEASE } from "../../../fakes/sampleReleases";
import { sampleDisruptionFacts, sampleNode, samplePod } from "../checks/disruption/sampleDisruptionFacts";
import { runGated } from "../engine/simulation/gatedCluster";
import { stage } from "../engine/simulation/simReleases";
import { planIn } from "../engine/simulation/simUpgrade";
import { zonedWorld } from "../engine/simulation/zonedWorld";

/** cp2 leads etcd. @param labels the zones of w1, w2 and so on; `-` for none @param declared `hosts[].zone` */
function factsOf(labels: string, declared = {}, more = {}) {
    const { hosts, ...rest } = inventoryWithWorkers(labels.length);
    const workers = [...labels].map((zone, index) => sampleNode(`w${index + 1}`, zone === "-" ? {} : { zone }));
    const nodes = [...["cp1", "cp2", "cp3"].map((name) => sampleNode(name)), ...workers];
    const inventory = { ...rest, hosts: hosts.map((host) => ({ ...host, zone: declared[host.name] })) };
    return sampleDisruptionFacts({ nodes, ...more }, inventory);
}

function planOf(facts, maxParallelWorkers, roles = ["worker"]) {
    const selection = { hosts: [], roles, onlyRequired: false };
    return planReboot(facts, { selection, maxParallelWorkers, policy: "block", surge: false, runId: "" }).plan;
}

const summary = ({ steps }) => steps.map(({ hosts, zone = "" }) => `${zone}:${hosts.join("+")}`).join(" ");
const distinct = (values) => values.filter((value, index) => index === 0 || value !== values[index - 1]);

describe("a plan for a cluster with zones", () => {
    it("proceeds zone by zone, and finishes with the hosts that have no zone", () =>
        assert.equal(summary(planOf(factsOf("-babab-a"), 2)), "a:w3 a:w5+w8 b:w2+w4 b:w6 :w1+w7"));

    it("prefers a host's declared zone to its node's label", () =>
        assert.equal(summary(planOf(factsOf("aab", { w1: "b" }), 3)), "a:w2 b:w1+w3"));

    it("keeps the order of roles, with the zones of the etcd leader and the VIP last", () => {
        const facts = factsOf("ba", { cp1: "a", cp2: "a", cp3: "b", lb1: "a", lb2: "b" });
        assert.equal(summary(planOf(facts, 2, [])), "a:w2 b:w1 b:cp3 a:cp1 a:cp2 b:lb2 a:lb1");
    });

    it("finishes with the zone of a database's primary", () => {
        const pods = ["w1", "w2"].map((node) => samplePod(node, node, { owner: "StatefulSet/db", storage: true }));
        const budgets = [{ namespace: "shop", name: "primary", disruptionsAllowed: 0, pods: ["w1"] }];
        assert.equal(summary(planOf(factsOf("abab", {}, { pods, budgets }), 1)), "b:w2 b:w4 a:w3 a:w1");
    });

    it("has each host once, in a batch of its zone, and returns to no zone, whichever host has waited longest", async () => {
        const worker = fc.record({ zone: fc.constantFrom(..."abc-"), day: fc.option(fc.integer({ min: 1, max: 9 })) });
        const property = (workers, size) => {
            const labels = workers.map(({ zone }) => zone).join("");
            const waitingSince = Object.fromEntries(
                workers.flatMap(({ day }, index) => (day ? [[`w${index + 1}`, `2026-01-0${day}T00:00:00Z`]] : [])),
            );
            const plan = longestWaitingFirst(planOf(factsOf(labels), size), { waitingSince });
            assert.deepEqual(plannedHosts(plan).sort(), workers.map((_, index) => `w${index + 1}`).sort());
            for (const { hosts, zone = "-" } of plan.steps)
                assert.ok(hosts.length <= size && hosts.every((host) => labels[host.slice(1) - 1] === zone));
            const zones = distinct(plan.steps.map(({ zone }) => zone)).filter((zone) => zone !== undefined);
            assert.deepEqual(zones, [...new Set(zones)]);
            const [oldest] = Object.values(waitingSince).sort();
            assert.ok(plan.steps[0].hosts.some((host) => waitingSince[host] === oldest));
        };
        const workers = fc.array(worker, { minLength: 1, maxLength: 12 });
        await fc.assert(fc.property(workers, fc.integer({ min: 1, max: 4 }), property), { seed: 1 });
    });

    it("shows every zone, also of many steps, and stores it", () => {
        const plan = planOf(factsOf("abc".repeat(12)), 1);
        const text = planText(plan, REBOOT);
        for (const line of [" 1. w1 (worker, zone a)", "13. w2 (worker, zone b)", "36. w36 (worker, zone c)"])
            assert.ok(text.includes(line), text);
        assert.deepEqual(readPlan(JSON.parse(JSON.stringify(plan))), plan);
    });

    it("upgrades all control planes first, and then a zone's workers with and without a drain", async () => {
        const world = zonedWorld(6);
        for (const [name, zone] of Object.entries({ cp1: "c", cp2: "b", cp3: "a" })) world.hosts.get(name).zone = zone;
        stage(world, OLD_RELEASE, { ...OLD_RELEASE, kubernetes: "1.35.5" });
        const edit = (facts) => ({
            ...facts,
            hosts: facts.hosts.map((each) => ({ ...each, needsReboot: /w[123]/.test(each.host.name) })),
        });
        const { plan } = await planIn(world, { maxParallelWorkers: 2 }, edit);
        const steps = readPlan(JSON.parse(JSON.stringify(plan))).steps.filter(({ zone }) => zone);
        assert.equal(summary({ steps }), "a:cp3 b:cp2 c:cp1 a:w4 a:w1 b:w5 b:w2 c:w6 c:w3");
        assert.match(upgradeText(plan), /w4 \(worker, no drain, zone a\)\n.* w1 \(worker, zone a\)/);
    });
});

describe("the zones of etcd's members", () => {
    const zoneFindings = (labels, declared) => etcdZones.evaluate({ facts: factsOf(labels, declared) });

    it("get a warning if one zone has the majority, which does not stop a run", async () => {
        const label = (world) => {
            for (const name of ["cp1", "cp2"]) world.hosts.get(name).zone = "a";
            world.hosts.get("w2").zone = "b";
        };
        const { code, text } = await runGated({ pods: {} }, () => [], {}, undefined, label);
        assert.equal(code, 0, text);
        assert.match(
            text,
            /warning: etcd loses its quorum if zone a fails, which has 2 of its 3 members \(cp1 and cp2\)/,
        );
    });

    it("get no warning if they are spread or unknown, or if the cluster has one zone", () => {
        assert.deepEqual(zoneFindings("ab", { cp1: "a", cp2: "b", cp3: "c" }), []);
        assert.deepEqual(zoneFindings("ab", {}), []);
        assert.deepEqual(zoneFindings("a-", { cp1: "a", cp2: "a", cp3: "a" }), []);
    });
});
