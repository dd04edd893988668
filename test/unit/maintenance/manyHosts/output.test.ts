import assert from "node:assert/strict";
import { REBOOT } from "../../../../maintenance/actions/reboot/reboot";
import { upgradeText } from "../../../../maintenance/actions/upgrade/upgradeText";
import { planText } from "../../../../maintenance/rolling/planText";
import { querySucceeded, queryFailed } from "../../../../maintenance/checks/facts/queryResult";
import { noColours } from "../../../../maintenance/report/paint";
import { statusReport } from "../../../../maintenance/report/statusReport";
import { statusTable } from "../../../../maintenance/report/statusTable";
import { inventoryWithWorkers } from "../../../fakes/largeCluster";
import { observation } from "../../../fakes/sampleFacts";

const names = (count: number) => Array.from({ length: count }, (_, index) => `w${index + 1}`);
const steps = (count: number) => names(count).map((name) => ({ role: "worker", sequence: "worker", hosts: [name] }));
const CP1 = { role: "control-plane", sequence: "control-plane", hosts: ["cp1"] };

describe("the status of many workers", () => {
    const report = (count: number, change?) => statusReport(observation(change, inventoryWithWorkers(count)));
    const lines = (count: number, change?) => statusTable(report(count, change), noColours).split("\n");

    it("has no more lines for 300 healthy workers than for 3, and its data lists all", () => {
        assert.ok(lines(300).length <= lines(3).length);
        assert.equal(lines(300).filter((line) => line === "  300 rows of healthy workers omitted").length, 3);
        assert.equal(report(300).hosts.length, 305);
    });

    it("lists up to 10 workers", () => {
        assert.equal(lines(10).filter((line) => line.startsWith("  w10 ")).length, 3);
    });

    it("lists a worker in the tables that show its fault", () => {
        const text = lines(24, ({ units, kubernetes }) => {
            const nodes = kubernetes.value.nodes.map((node) => ({ ...node, cordoned: node.name === "w9" }));
            return {
                units: { ...units, w7: queryFailed("no SSH") },
                kubernetes: { ...kubernetes, value: { ...kubernetes.value, nodes } },
            };
        }).join("\n");
        assert.match(text, /^ {2}w7 .*unreachable.*\n {2}23 rows of healthy workers omitted$/m);
        assert.match(text, /^ {2}w9 .*cordoned.*\n {2}23 rows of healthy workers omitted$/m);
    });

    it("has one line for a finding that many workers share", () => {
        const staged = Object.fromEntries(names(24).map((name) => [name, querySucceeded(["maxPods"])]));
        const text = lines(24, () => ({
            stagedKubeletFields: { ...staged, cp1: querySucceeded(["cpuManagerPolicy"]) },
        }));
        assert.deepEqual(text.join("\n").match(/^WARNING .*(?=: kubelet settings are staged)/gm), [
            "WARNING w1, w2, w3, w4, w5, w6, w7, w8, w9, w10 and 14 more",
            "WARNING cp1",
        ]);
    });

    it("shortens the list of hosts that have another version", () => {
        const versions = names(300).map((host) => ({ component: "kubelet", host, expected: "2", found: "1" }));
        assert.match(statusTable({ ...report(300), versions }, noColours), /1 on w1, .*w10 and 290 more$/m);
    });
});

describe("the plan for many workers", () => {
    it("shows the first and last of many similar steps, and every other step", () => {
        const lines = planText({ steps: [...steps(300), CP1], skipped: [] }, REBOOT).split("\n");
        assert.deepEqual(lines.slice(0, 6), [
            "    1. w1 (worker)",
            "    2. w2 (worker)",
            "    3. w3 (worker)",
            "       296 similar steps with 296 hosts; --dry-run -o json lists them",
            "  300. w300 (worker)",
            "  301. cp1 (control-plane)",
        ]);
    });

    it("lists up to 10 steps", () => {
        assert.equal(planText({ steps: steps(10), skipped: [] }, REBOOT).match(/\d\. w/g)?.length, 10);
    });

    it("has one line for many hosts that are skipped for one reason", () => {
        const skipped = [...names(300).map((host) => ({ host, why: "needs no reboot" })), { host: "cp1", why: "PDB" }];
        assert.match(
            planText({ steps: [], skipped }, REBOOT),
            /^.*\nSkipped: w1, .*w10 and 290 more \(needs no reboot\)\nSkipped: cp1 \(PDB\)$/,
        );
    });

    it("fits a screen in an upgrade", () => {
        const same = { changes: [], kubeletFields: [], packages: [], staleServices: [], reboot: "always" };
        const hosts = names(300).map((host) => ({ host, ...same }));
        const text = upgradeText({ steps: steps(300), hosts, cluster: [], manifestDiff: [], surged: [] });
        assert.equal(text.split("\n").length, 11);
        assert.match(text, /^w1, .*w10 and 290 more:$/m);
    });

    it("shortens the list of hosts that a stopped run has left", () => {
        const summary = REBOOT.summary({ kind: "interrupted", why: "SIGINT", left: names(300) });
        assert.match(summary, /not rebooted: w1, .*w10 and 290 more; /);
    });
});
