import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { ROLLING_ACTIONS } from "../../../maintenance/actions/actions";
import { missingLocalPods } from "../../../maintenance/drain/nodeWork";
import { executePlan, rollBackRun } from "../../../maintenance/engine/execution";
import { findRun } from "../../../maintenance/rolling/findRun";
import { parseJournal } from "../../../maintenance/engine/journal/journal";
import { openJournalFile } from "../../../maintenance/engine/journal/journalFile";
import { hasEnded, runsFolder } from "../../../maintenance/engine/journal/runFolder";
import { plannedHosts, planSchema, readPlan } from "../../../maintenance/engine/plan";
import { readSettings } from "../../../maintenance/phases/runSettings";
import { fakeClock } from "../../fakes/fakeClock";
import { lostFields, releasedJson, releasedNames } from "./released";
import { afterEachKill, assertNothingRenamed, linesOf, storedRuns, worldToRepeat } from "./releasedRuns";

const SIMULATED = releasedNames("journals").filter((name) => /^(reboot|certs)-/.test(name));

describe("a journal of the released version", () => {
    const { home, store, finish } = storedRuns();

    for (const name of releasedNames("journals")) {
        it(`is read with every field: ${name}`, () => {
            const lines = linesOf(name);
            const stored = lines.map((line) => JSON.parse(line));
            assert.deepEqual(lostFields(stored, parseJournal(lines.join(""))), []);
            const [{ action, plan, settings }] = stored;
            const { journal } = ROLLING_ACTIONS.find((each) => each.name === action)!;
            assert.deepEqual(lostFields(plan.steps, readPlan(plan).steps), []);
            // The rest of an upgrade's plan is only printed, and a rotation's has only steps.
            if (!["upgrade", "rotate"].includes(action)) assert.deepEqual(lostFields(plan, planSchema.parse(plan)), []);
            assert.deepEqual(lostFields(settings, journal.write(journal.read(settings))), []);
        });
    }

    it("that a killed process left on real hosts is found", () => {
        const { runId } = store(linesOf("lab-reboot"));
        const found = findRun(runsFolder("lab", { XDG_STATE_HOME: home() }), undefined, ROLLING_ACTIONS);
        assert.deepEqual([found.runId, found.action.name], [runId, "reboot"]);
    });

    it("identifies the node's DaemonSet and static pods that have not returned after the reboot", async () => {
        const flannel = { metadata: { name: "flannel", namespace: "kube-system", uid: "d", generation: 3 } };
        assert.deepEqual(
            await missingLocalPods({ list: async () => [flannel] }, [], releasedJson("own-work-note.json")),
            ["DaemonSet kube-system/flannel has no pod on the node", "kube-system/etcd-cp1 is missing"],
        );
    });

    it("exists for every action of that version", () => {
        const actions = new Set(SIMULATED.map((name) => JSON.parse(linesOf(name)[0]!).action));
        assert.deepEqual([...actions].sort(), ["certs", "certs-in-place", "reboot"]);
        for (const action of actions) assert.ok(ROLLING_ACTIONS.some(({ name }) => name === action));
    });

    for (const name of SIMULATED) {
        const lines = linesOf(name);
        const { action, plan } = JSON.parse(lines[0]!);
        const cluster = releasedJson(`journals/${name}/cluster.json.br`);

        it(`is resumed after a kill in any phase, and changes every host once: ${name} @simulation`, async function () {
            this.timeout(0);
            await afterEachKill(name, async (world, prefix) => {
                await finish(world, prefix, executePlan);
                for (const host of plannedHosts(plan)) {
                    const { boots, certificatesEnd } = world.hosts.get(host)!;
                    assert.equal(boots, action === "reboot" ? 1 : 0, `boots of ${host}`);
                    if (action !== "reboot") assert.ok(certificatesEnd > cluster.worlds[0].hosts[host].certificatesEnd);
                }
            });
        });

        it(`is aborted after a kill in any phase: ${name} @simulation`, async function () {
            this.timeout(0);
            await afterEachKill(name, async (world, prefix) => {
                await finish(world, prefix, rollBackRun);
                for (const [host, { boots }] of world.hosts) {
                    const hasBegun = prefix.some((line) => JSON.parse(line).host === host);
                    assert.ok(boots <= (hasBegun ? 1 : 0), `boots of ${host}`);
                }
            });
        });

        it(`uses no phase, state or note that has been renamed since: ${name}`, async () => {
            assertNothingRenamed(lines, await finish(worldToRepeat(cluster), lines.slice(0, 1), executePlan));
        });
    }

    describe("and its version", () => {
        const [header = "", ...rest] = linesOf("reboot-workers").slice(0, 5);
        const firstEntry = JSON.parse(header);
        const older = () => store([header], { ...firstEntry, runId: "20200101-000000-aaaa" });

        it("is written into new journals", async () => {
            const { file } = store([], firstEntry);
            const journal = openJournalFile(file, fakeClock());
            await journal.append(firstEntry);
            journal.close();
            assert.equal(JSON.parse(readFileSync(file, "utf8")).formatVersion, 1);
        });

        for (const [where, lines] of Object.entries({
            "in its first line": [`${JSON.stringify({ ...firstEntry, formatVersion: 2 })}\n`, ...rest],
            "with another shape": ['{"formatVersion":2,"type":"header"}\n'],
            "after a newer quorate resumed it": [header, ...rest, '{"kind":"resumed","formatVersion":2}\n'],
        })) {
            it(`is refused when newer ${where}, and no older run is resumed instead`, () => {
                older();
                const { runs, runId, file } = store(lines, firstEntry);
                const message = `${file}: 1 problem\n  formatVersion: is 2; this quorate reads 1: a newer quorate wrote it; use that version or a later one`;
                assert.throws(() => findRun(runs, undefined, ROLLING_ACTIONS), { message });
                assert.throws(() => hasEnded(runs, runId), { message });
            });
        }

        it("is refused without its first line, and no older run is resumed instead", () => {
            older();
            const { runs } = store(rest, firstEntry);
            assert.throws(() => findRun(runs, undefined, ROLLING_ACTIONS), /journal\.ndjson: .*\n.*has no "run" entry/);
        });
    });

    it("keeps a timeout that is longer than a new one may be", () => {
        const { settings } = JSON.parse(linesOf("reboot-workers")[0]!);
        settings.deadlines.drain = "3600000s";
        assert.equal(readSettings(settings).deadlines.drain.wholeSeconds, 3_600_000);
    });
});
