import assert from "node:assert/strict";
import { clusterOf } from "../../../bench/scale/up/cluster";
import { parseSizes } from "../../../bench/scale/up/command";
import { renderUpReport } from "../../../bench/scale/up/report";
import { stateSize } from "../../../bench/scale/up/state";
import { descendants, parseStat } from "../../../bench/scale/up/usage";
import { responseOf } from "../../../lab/engine/instantCommand/responses";
import { takesSnapshots } from "../../../model/cluster/snapshots";
import { hostsWithRole, parseClusterConfig } from "../../../model/clusterConfig";
import { field } from "../../../steps/controlPlane/handedOut";
import { answerOf } from "../../../steps/remoteCommand";

describe("the benchmark of pulumi up", () => {
    it("configures a valid cluster of 300 hosts with snapshots, which grows by workers only", () => {
        const config = parseClusterConfig(clusterOf(301));
        assert.equal(hostsWithRole(config, "worker").length, 296);
        assert.ok(takesSnapshots(config));
        assert.deepEqual(clusterOf(301).hosts.slice(0, 300), clusterOf(300).hosts);
    });

    it("sorts the sizes, and refuses those without a worker", () => {
        assert.deepEqual(parseSizes("80,8,8"), [8, 80]);
        for (const text of ["", "5", "8,x", "8.5"]) assert.throws(() => parseSizes(text), /whole numbers from 6/);
    });

    it("responds in the form that the program reads", () => {
        assert.equal(answerOf(responseOf("w1-prepare")), "");
        assert.match(field(answerOf(responseOf("a-control-plane-pki")) ?? "", "ca-hash"), /^sha256:[0-9a-f]{64}$/);
        assert.match(responseOf("a-founding"), /^[0-9a-f]{16}$/);
    });

    it("finds all descendants of a process, whatever their names", () => {
        const all = ["2 (a) b) S 1", "3 (node) S 2", "4 (other) S 9"].flatMap(
            (start) => parseStat(`${start} 0 0 0 0 0 0 0 0 0 30 4 500 600`) ?? [],
        );
        assert.deepEqual(descendants(1, all), [
            { pid: 2, parent: 1, ticks: 34 },
            { pid: 3, parent: 2, ticks: 34 },
        ]);
        assert.equal(parseStat(""), undefined);
    });

    it("counts a field in both inputs and outputs", () => {
        const resources = [{ dependencies: ["a"], inputs: { stdin: "abc" }, outputs: { stdin: "abc" } }, {}];
        const text = JSON.stringify({ checkpoint: { latest: { resources } } });
        const { fields, ...totals } = stateSize(text);
        assert.deepEqual(totals, { bytes: text.length, resources: 2 });
        assert.deepEqual([fields["stdin"], fields["dependencies"], fields["the rest"]], [10, 5, text.length - 15]);
    });

    it("reports ratios to the smallest size, and a worker's share from the previous size", () => {
        const result = (hosts: number, seconds: number, bytes: number) => ({
            hosts,
            create: { seconds, cpuSeconds: 1, peakBytes: 1 },
            addWorker: { seconds: 5, cpuSeconds: 1, peakBytes: 1 },
            state: { bytes, resources: hosts * 3, fields: {} },
        });
        const report = renderUpReport([result(8, 10, 100_000), result(18, 25, 300_000), result(28, 90, 600_000)]);
        assert.match(report, /ratio to 8 hosts\D+1\.00\D+2\.50\D+9\.00/);
        assert.match(report, /state per worker, KB\D+20\.0\D+30\.0/);
        assert.match(report, /resources per worker\D+3\.0\D+3\.0/);
    });
});
