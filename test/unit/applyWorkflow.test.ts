import assert from "node:assert/strict";
import { parse } from "yaml";
import { querySucceeded } from "../../maintenance/checks/facts/queryResult";
import { noColours } from "../../maintenance/report/paint";
import { statusReport } from "../../maintenance/report/statusReport";
import { statusSummary } from "../../maintenance/report/statusTable";
import { NOW, observation, sampleLease } from "../fakes/sampleFacts";
import { read } from "./docs/manualText";
import { bashHost } from "./steps/bashHost";

const heldSince = (renewedAt: Date) =>
    statusReport(observation(() => ({ lease: querySucceeded(sampleLease({ renewedAt })) })));
const IDLE = statusReport(observation());

describe("the example workflow apply.yml", () => {
    const host = bashHost();
    const { steps } = parse(read("examples/policies/apply.yml")).jobs.apply;

    /** Runs its last step. `quorate status` prints these reports in turn, and then fails. */
    function apply(reports, hasCluster = true) {
        reports.forEach((report, index) => {
            host().write(`/var/reports/${index}.json`, JSON.stringify(report, null, 2));
            host().write(`/var/reports/${index}.txt`, statusSummary(report, noColours));
        });
        const status = `next=$(ls /var/reports/*.json | head -n 1); [ -n "$next" ] || exit 1
            case "$*" in *--json*) cat "$next" ;; *) cat "\${next%json}txt" ;; esac; rm "$next"; exit 4`;
        host().fake("npx", host().moved(status));
        host().fake("pulumi", `case $1 in stack) ${hasCluster} ;; config) echo "BEGIN OPENSSH PRIVATE KEY" ;; esac`);
        host().fake("sleep");
        host().write("/var/runner/summary", "");
        const variables = "STACKS='prod apps' RUNNER_TEMP=/var/runner GITHUB_STEP_SUMMARY=/var/runner/summary";
        const { code, stdout } = host().run(`set -e; ${variables}\n${steps.at(-1).run}`);
        const calls = host()
            .calls()
            .flatMap((call) => /^(?:npx quorate|pulumi) (status|up) /.exec(call)?.[1] ?? []);
        return { code, stdout, calls: calls.join(" ") };
    }

    it("waits for a run in progress, but not for one that has stopped", () => {
        const { code, stdout, calls } = apply([heldSince(NOW), heldSince(NOW), heldSince(new Date(0)), IDLE]);
        assert.deepEqual([code, calls], [0, "status status status up up status"]);
        assert.doesNotMatch(stdout, /::warning/);
        assert.equal(host().mode("/var/runner/ssh-key"), "0600");
    });

    it("says that a staged release still has to be activated", () => {
        const { inventory, facts } = observation();
        const versions = { ...inventory.versions, containerd: "9.9.9" };
        const activeReleases = Object.fromEntries(
            inventory.hosts.map(({ name }) => [name, querySucceeded(inventory.versions)]),
        );
        const staged = statusReport({ inventory: { ...inventory, versions }, facts: { ...facts, activeReleases } });
        assert.match(apply([IDLE, staged]).stdout, /^::warning::.*quorate upgrade --stack prod/m);
        assert.match(host().read("/var/runner/summary"), /containerd is /);
    });

    it("applies nothing if it cannot check for a run", () => assert.equal(apply([]).calls, "status"));

    it("creates a cluster that does not exist yet", () => assert.equal(apply([], false).calls, "up up"));
});
