import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { machineName } from "../../../maintenance/base/machineName";
import { workOnRun } from "../../../maintenance/cli/commands/runResume";
import { executePlan } from "../../../maintenance/engine/execution";
import { hasEnded, makeRunFolder } from "../../../maintenance/engine/journal/runFolder";
import { Duration } from "../../../model/duration";
import { parseInventory } from "../../../model/inventory";
import { fakeIo } from "../../fakes/fakeIo";
import { simCluster } from "../maintenance/cli/simExecution";
import { assertNothingBroken, assertNothingLeft } from "../maintenance/engine/simulation/invariants";
import { random } from "../maintenance/engine/simulation/random";
import { simPorts } from "../maintenance/engine/simulation/simPorts";
import { idleWorld, type World } from "../maintenance/engine/simulation/world";
import { leaves, releasedJson, releasedText } from "./released";

const OPTIONS = { cwd: "/", json: false, timeout: Duration.seconds(1), probe: false };

/** A stored journal, with its line endings. */
export const linesOf = (name: string) => releasedText(`journals/${name}/journal.ndjson`).split(/(?<=\n)/);

/** Rewrites a Lease so that its holder is a dead process on this machine. */
export const heldHere = (holder: string) => holder.replace(/@\S+ pid \d+/, `@${machineName()} pid ${process.pid}`);

/** The simulated cluster as it was when an entry was written. */
export function worldAt({ inventory, worlds }, entry: number): World {
    const staged = inventory.release ?? worlds[entry].releases?.staged;
    const stored = JSON.parse(JSON.stringify(worlds[entry]), (key, value) => {
        // The simulation compares releases by identity.
        if (staged && isDeepStrictEqual(value, staged)) return staged;
        if (key === "kubeadm")
            return { ...value, cache: new Map(Object.entries(value.cache)), pulled: new Set(value.pulled) };
        if (key === "handWritten") return { ...value, stoppedAt: new Map(Object.entries(value.stoppedAt)) };
        return value === "Infinity" ? Infinity : value;
    });
    // In the stored clusters, a replacement has the UID of the pod that was evicted.
    for (const [uid, pod] of Object.entries(stored.pods)) {
        const nodes = worlds.slice(0, entry).flatMap(({ pods }) => pods[uid]?.node ?? []);
        if (nodes.some((node) => node !== pod.node)) pod.replaced ??= 1;
    }
    const world = idleWorld(parseInventory(inventory));
    for (const [name, host] of world.hosts) Object.assign(host, stored.hosts[name]);
    return {
        ...world,
        ...stored,
        ...(stored.releases && { releases: { canaries: {}, ...stored.releases } }),
        ...(stored.keys && { keys: { ...stored.keys, hosts: new Map(Object.entries(stored.keys.hosts)) } }),
        ...(stored.spread && { spread: new Map(Object.entries(stored.spread)) }),
        hosts: world.hosts,
        pods: new Map(Object.entries(stored.pods)),
        singles: new Set(stored.singles),
        surges: stored.restarts ?? [],
        ingress: new Map(Object.entries(stored.ingress)),
        apiDrained: new Set(stored.apiDrained),
        lease: stored.lease && {
            ...stored.lease,
            holder: heldHere(stored.lease.holder),
            acquiredAt: new Date(stored.lease.acquiredAt),
            renewedAt: new Date(stored.lease.renewedAt),
        },
    };
}

/** The cluster before a stored run, with Deployments that make the current code evict the same pods as that run did. */
export function worldToRepeat(cluster): World {
    return { ...worldAt(cluster, 0), maxSurge: 0 };
}

/** The names that a journal uses: phases, states, keys of notes and the fields in their values. */
export function vocabulary(lines: readonly string[]): string[] {
    return lines.flatMap((line) => {
        const { kind, phase, state, key, value = "", outcome } = JSON.parse(line);
        const fields = /^[[{]/.test(value) ? leaves(JSON.parse(value)).map(([at]) => at.replace(/\d+/g, "")) : [""];
        return fields.map((field) => [kind, phase, state, key, outcome, field].filter(Boolean).join(" "));
    });
}

/**
 * Simulates a kill in each phase: a prefix of the journal, with the cluster's state before or after the phase's change.
 */
export async function afterEachKill(
    name: string,
    test: (world: World, prefix: readonly string[]) => Promise<void>,
    isWanted = (_entry) => true,
) {
    const lines = linesOf(name);
    const cluster = releasedJson(`journals/${name}/cluster.json.br`);
    const state = (entry: number) => JSON.stringify({ ...cluster.worlds[entry], now: 0, mirror: "" });
    for (let length = 1; length < lines.length; length++) {
        const last = JSON.parse(lines[length - 1]!);
        if (last.state === "finished" || !isWanted(last)) continue;
        for (const entry of state(length - 1) === state(length) ? [length] : [length - 1, length]) {
            await test(worldAt(cluster, entry), lines.slice(0, length)).catch((error: Error) => {
                throw new Error(`killed after ${lines[length - 1]}${error.message}`, { cause: error });
            });
        }
    }
}

/** A state directory for each test of a suite. @param changePorts adds what the simulated cluster lacks */
export function storedRuns(changePorts = (_world: World, _ports): unknown => undefined) {
    let home: string;
    let output = "";
    beforeEach(() => (home = mkdtempSync(path.join(tmpdir(), "quorate-journal-"))));
    afterEach(() => rmSync(home, { recursive: true }));

    /** Stores a run where the released version does. */
    function store(lines: readonly string[], { cluster, runId } = JSON.parse(lines[0]!)) {
        const runs = path.join(home, "quorate", cluster, "runs");
        const file = path.join(makeRunFolder(runs, runId), "journal.ndjson");
        writeFileSync(file, lines.join(""));
        return { runs, runId, file };
    }

    /** Runs `quorate resume` or `quorate abort` to completion, and returns the journal. */
    async function continueRun(world: World, lines: readonly string[], work: typeof executePlan, code = 0) {
        const { runs, runId, file } = store(lines);
        const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: home } });
        const ports = simPorts(world, random(1), () => undefined);
        changePorts(world, ports);
        assert.equal(await workOnRun(simCluster(world, ports), OPTIONS, io, work), code, printed().err);
        output = printed().out + printed().err;
        assertNothingBroken(world);
        assert.equal(world.lease?.holder, "");
        assert.ok(hasEnded(runs, runId));
        return readFileSync(file, "utf8").split(/(?<=\n)/);
    }

    /** Like {@link continueRun}, for a run that leaves every host in service. */
    async function finish(world: World, lines: readonly string[], work: typeof executePlan, code = 0) {
        const journal = await continueRun(world, lines, work, code);
        assertNothingLeft(world);
        assert.deepEqual(
            [...world.hosts.values()].flatMap(({ cordonedBy }) => cordonedBy ?? []),
            [],
        );
        return journal;
    }

    return { home: () => home, lastOutput: () => output, store, continueRun, finish };
}

/** Asserts that a journal of the current code has every phase, state and note of a stored one. */
export function assertNothingRenamed(stored: readonly string[], current: readonly string[]): void {
    const today = vocabulary(current);
    assert.deepEqual(
        vocabulary(stored).filter((word) => !today.includes(word)),
        [],
    );
}
