import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { ROLLING_ACTIONS } from "../../../maintenance/actions/actions";
import { absentWork } from "../../../maintenance/adapters/kubernetes/nodeWork";
import { machineName } from "../../../maintenance/base/machineName";
import { workOnRun } from "../../../maintenance/cli/commands/runResume";
import { carryOut, takeBack } from "../../../maintenance/engine/execution";
import { findRun } from "../../../maintenance/engine/journal/findRun";
import { parseJournal } from "../../../maintenance/engine/journal/journal";
import { openJournalFile } from "../../../maintenance/engine/journal/journalFile";
import { hasEnded } from "../../../maintenance/engine/journal/runEnded";
import { makeRunFolder, runsFolder } from "../../../maintenance/engine/journal/runFolder";
import { plannedHosts, planSchema } from "../../../maintenance/engine/plan";
import { readSettings, writeSettings } from "../../../maintenance/engine/settings";
import { Duration } from "../../../model/duration";
import { parseInventory } from "../../../model/inventory";
import { fakeClock } from "../../fakes/fakeClock";
import { fakeIo } from "../../fakes/fakeIo";
import { simCluster } from "../maintenance/cli/simExecution";
import { assertNothingBroken, assertNothingLeft } from "../maintenance/engine/simulation/invariants";
import { random } from "../maintenance/engine/simulation/random";
import { simPorts } from "../maintenance/engine/simulation/simPorts";
import { quietWorld, type World } from "../maintenance/engine/simulation/world";
import { leaves, lostFields, releasedJson, releasedNames, releasedText } from "./released";

const OPTIONS = { cwd: "/", json: false, timeout: Duration.seconds(1), probe: false };
const SIMULATED = releasedNames("journals").filter((name) => name !== "lab-reboot");

const linesOf = (name: string) => releasedText(`journals/${name}/journal.ndjson`).split(/(?<=\n)/);

/** The simulated cluster as it was when an entry was written. The Lease's holder becomes a dead process of this machine. */
function worldAt({ inventory, worlds }, entry: number): World {
    const stored = structuredClone(worlds[entry]);
    const world = quietWorld(parseInventory(inventory));
    for (const [name, host] of world.hosts) Object.assign(host, stored.hosts[name]);
    return {
        ...world,
        ...stored,
        hosts: world.hosts,
        pods: new Map(Object.entries(stored.pods)),
        singles: new Set(stored.singles),
        ingress: new Map(Object.entries(stored.ingress)),
        apiDrained: new Set(stored.apiDrained),
        lease: {
            ...stored.lease,
            holder: stored.lease.holder.replace(/@\S+ pid \d+/, `@${machineName()} pid ${process.pid}`),
            acquiredAt: new Date(stored.lease.acquiredAt),
            renewedAt: new Date(stored.lease.renewedAt),
        },
    };
}

/** The names that a journal uses: phases, states, keys of notes and the fields in their values. */
function vocabulary(lines: readonly string[]): string[] {
    return lines.flatMap((line) => {
        const { kind, phase, state, key, value = "", outcome } = JSON.parse(line);
        const fields = /^[[{]/.test(value) ? leaves(JSON.parse(value)).map(([at]) => at.replace(/\d+/g, "")) : [""];
        return fields.map((field) => [kind, phase, state, key, outcome, field].filter(Boolean).join(" "));
    });
}

describe("a journal of the released version", () => {
    let home: string;
    beforeEach(() => (home = mkdtempSync(path.join(tmpdir(), "quorate-journal-"))));
    afterEach(() => rmSync(home, { recursive: true }));

    /** Stores a run where the released version does. */
    function store(lines: readonly string[], { cluster, runId } = JSON.parse(lines[0]!)) {
        const runs = path.join(home, "quorate", cluster, "runs");
        const file = path.join(makeRunFolder(runs, runId), "journal.ndjson");
        writeFileSync(file, lines.join(""));
        return { runs, runId, file };
    }

    /** `quorate resume` or `quorate abort`, to the end. Returns the journal. */
    async function finish(world: World, lines: readonly string[], work: typeof carryOut): Promise<string[]> {
        const { runs, runId, file } = store(lines);
        const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: home } });
        const ports = simPorts(world, random(1), () => undefined);
        assert.equal(await workOnRun(simCluster(world, ports), OPTIONS, io, work), 0, printed().err);
        assertNothingBroken(world);
        assertNothingLeft(world);
        assert.deepEqual(
            [...world.hosts.values()].flatMap(({ cordonedBy }) => cordonedBy ?? []),
            [],
        );
        assert.equal(world.lease?.holder, "");
        assert.ok(hasEnded(runs, runId));
        return readFileSync(file, "utf8").split(/(?<=\n)/);
    }

    for (const name of releasedNames("journals")) {
        it(`is read with every field: ${name}`, () => {
            const lines = linesOf(name);
            const stored = lines.map((line) => JSON.parse(line));
            assert.deepEqual(lostFields(stored, parseJournal(lines.join(""))), []);
            const [{ plan, settings }] = stored;
            assert.deepEqual(lostFields(plan, planSchema.parse(plan)), []);
            assert.deepEqual(lostFields(settings, writeSettings(readSettings(settings))), []);
        });
    }

    it("that a killed process left on real hosts is found", () => {
        const { runId } = store(linesOf("lab-reboot"));
        const found = findRun(runsFolder("lab", { XDG_STATE_HOME: home }), undefined, ROLLING_ACTIONS);
        assert.deepEqual([found.runId, found.action.name], [runId, "reboot"]);
    });

    it("tells which of a node's own pods have not returned after the reboot", async () => {
        const flannel = { metadata: { name: "flannel", namespace: "kube-system", uid: "d", generation: 3 } };
        assert.deepEqual(await absentWork({ list: async () => [flannel] }, [], releasedJson("own-work-note.json")), [
            "DaemonSet kube-system/flannel has no pod on the node",
            "kube-system/etcd-cp1 is missing",
        ]);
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

        /** A kill in a phase leaves a prefix of the journal, and the cluster as it was before the phase's change or after it. */
        async function afterEachKill(test: (world: World, prefix: readonly string[]) => Promise<void>) {
            const state = (entry: number) => JSON.stringify({ ...cluster.worlds[entry], now: 0, mirror: "" });
            for (let length = 1; length < lines.length; length++) {
                if (JSON.parse(lines[length - 1]!).state === "finished") continue;
                for (const entry of state(length - 1) === state(length) ? [length] : [length - 1, length]) {
                    await test(worldAt(cluster, entry), lines.slice(0, length)).catch((error: Error) => {
                        throw new Error(`killed after ${lines[length - 1]}${error.message}`, { cause: error });
                    });
                }
            }
        }

        it(`is resumed after a kill in any phase, and changes every host once: ${name}`, async function () {
            this.timeout(0);
            await afterEachKill(async (world, prefix) => {
                await finish(world, prefix, carryOut);
                for (const host of plannedHosts(plan)) {
                    const { boots, certificatesEnd } = world.hosts.get(host)!;
                    assert.equal(boots, action === "reboot" ? 1 : 0, `boots of ${host}`);
                    if (action !== "reboot") assert.ok(certificatesEnd > cluster.worlds[0].hosts[host].certificatesEnd);
                }
            });
        });

        it(`is aborted after a kill in any phase: ${name}`, async function () {
            this.timeout(0);
            await afterEachKill(async (world, prefix) => {
                await finish(world, prefix, takeBack);
                for (const [host, { boots }] of world.hosts) {
                    const hasBegun = prefix.some((line) => JSON.parse(line).host === host);
                    assert.ok(boots <= (hasBegun ? 1 : 0), `boots of ${host}`);
                }
            });
        });

        it(`uses no phase, state or note that has been renamed since: ${name}`, async () => {
            const today = vocabulary(await finish(worldAt(cluster, 0), lines.slice(0, 1), carryOut));
            assert.deepEqual(
                vocabulary(lines).filter((word) => !today.includes(word)),
                [],
            );
        });
    }

    describe("and its version", () => {
        const [header = "", ...rest] = linesOf("reboot-workers").slice(0, 5);
        const begin = JSON.parse(header);
        const older = () => store([header], { ...begin, runId: "20200101-000000-aaaa" });

        it("is written into new journals", async () => {
            const { file } = store([], begin);
            const journal = openJournalFile(file, fakeClock());
            await journal.append(begin);
            journal.close();
            assert.equal(JSON.parse(readFileSync(file, "utf8")).formatVersion, 1);
        });

        for (const [where, lines] of Object.entries({
            "in its first line": [`${JSON.stringify({ ...begin, formatVersion: 2 })}\n`, ...rest],
            "with another shape": ['{"formatVersion":2,"type":"header"}\n'],
            "after a newer quorate resumed it": [header, ...rest, '{"kind":"resumed","formatVersion":2}\n'],
        })) {
            it(`is refused when newer ${where}, and no older run is resumed instead`, () => {
                older();
                const { runs, runId, file } = store(lines, begin);
                const message = `${file}: 1 problem\n  formatVersion: is 2; this quorate reads 1: a newer quorate wrote it; use that version or a later one`;
                assert.throws(() => findRun(runs, undefined, ROLLING_ACTIONS), { message });
                assert.throws(() => hasEnded(runs, runId), { message });
            });
        }

        it("is refused without its first line, and no older run is resumed instead", () => {
            older();
            const { runs } = store(rest, begin);
            assert.throws(() => findRun(runs, undefined, ROLLING_ACTIONS), /journal\.ndjson: .*\n.*has no "run" entry/);
        });
    });

    it("keeps a timeout that is longer than a new one may be", () => {
        const { settings } = JSON.parse(linesOf("reboot-workers")[0]!);
        settings.deadlines.drain = "3600000s";
        assert.equal(readSettings(settings).deadlines.drain.wholeSeconds, 3_600_000);
    });
});
