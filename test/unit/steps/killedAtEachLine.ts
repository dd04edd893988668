import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { type HostScript, renderHostScript } from "../../../steps/hostScript";
import type { BashHost, Finished } from "./bashHost";

export interface Killing {
    /** The step's standard input, such as secrets. */
    readonly stdin?: string;
    /** Changes the host between the kill and the rerun. */
    readonly between?: (host: BashHost) => void;
    /** Paths whose final state may differ from that of an uninterrupted run. */
    readonly ignore?: RegExp;
    /** Hides what differs from run to run by design: random secrets, dates. */
    readonly normalise?: (content: string) => string;
    /** Further assertions after the second run. `line` is where the first was killed. */
    readonly check?: (host: BashHost, line: number) => void;
}

/** The timeout of kill tests, which take long on a busy machine. */
export const KILL_TIMEOUT_MS = 300_000;

/** How many kill points are tried by default. `QUORATE_KILLS=all` tries every one. */
const KILLS = process.env["QUORATE_KILLS"] === "all" ? Infinity : 6;

/** Files that are not compared: the test's bookkeeping, and counters of a step's runs. */
const IGNORED_FILES = /^\/(fakes|programs|calls|lines.*|command|tmp$|run\/quorate\.lock$|var\/log\/quorate)/;

/**
 * Runs a step once undisturbed. Then kills it at its lines, subshells included, reruns it, and asserts the same end
 * state: files with modes and contents (including the fakes' state), and the step's output. Each attempt starts from
 * the host's current state.
 *
 * Of the lines that leave the same host state, only the first is tried.
 */
export function assertSameStateAfterKills(
    host: BashHost,
    script: Partial<HostScript> | string,
    killing: Killing = {},
): void {
    const restore = host.save();
    const uninterrupted = run(host, script, killing, RECORD_STATE);
    assert.equal(uninterrupted.code, 0, `undisturbed: ${uninterrupted.stderr}`);
    const lines = linesThatChangeState(host);
    const expected = endState(host, killing);
    for (const line of spread(lines, KILLS)) {
        restore();
        const broken = run(host, script, killing, killAt(line));
        // A waiting step's number of lines varies, so this run may have finished before that line.
        if (!host.exists("/command")) continue;
        const where = `killed before line ${line}, ${host.read("/command")}`;
        killing.between?.(host);
        const again = run(host, script, killing);
        assert.equal(again.code, 0, `${where}: ${again.stderr}`);
        assert.deepEqual(endState(host, killing), expected, where);
        // Once it has printed its result, it may have cleared its list of changes.
        if (broken.stdout === "") assertReportsAllChanges(again, uninterrupted, killing, where);
        killing.check?.(host, line);
    }
}

/** At most `count` evenly spaced items, including the first and the last. */
function spread<T>(items: readonly T[], count: number): readonly T[] {
    if (items.length <= count) return items;
    return Array.from(
        { length: count },
        (_, index) => items[Math.round((index * (items.length - 1)) / (count - 1))] as T,
    );
}

/** The lines at which the host's state has changed since the previous line. */
function linesThatChangeState(host: BashHost): readonly number[] {
    const lines: number[] = [];
    const count = host.read("/lines").length;
    let before: string | undefined;
    for (let line = 1; line <= count; line++) {
        if (!host.exists(`/lines.${line}`)) continue;
        const now = host.read(`/lines.${line}`);
        if (now !== before) lines.push(line);
        before = now;
    }
    return lines;
}

/** Simulates a power cut: clears everything in memory. */
export function reboot(host: BashHost): void {
    rmSync(host.at("/run"), { recursive: true, force: true });
}

/** Matches shell lines without side effects: tests and assignments that have no substitution or redirection. */
const NO_SIDE_EFFECTS = String.raw`^((\[|\[\[|local|return|case|shift|read)( |$)|[a-z_]+=[^ ]*$)`;

/** Records the host's state before a line, unless the previous line cannot have changed it. */
const RECORD_STATE = `
    [ $((\${#quorate_lines} - quorate_count)) = 1 ] && [[ $quorate_before =~ $quorate_looks_only && $quorate_before != *[\\>\\(]* ]] ||
        find "$quorate_host" -mindepth 1 -regextype posix-extended \\
            -regex "$quorate_host/(fakes|programs|calls|lines.*|var/log/quorate)" -prune \\
            -o -printf "%p %m %s %i %C@\\n" >"$quorate_host/lines.\${#quorate_lines}"
    quorate_before=$BASH_COMMAND quorate_count=\${#quorate_lines}`;

/** Kills the whole step before the line with this number. */
function killAt(line: number): string {
    return `[ \${#quorate_lines} -lt ${line} ] || {
        printf %s "$BASH_COMMAND" >"$quorate_host/command"
        kill -KILL $$ $BASHPID
    }`;
}

/** Runs a step with a hook before each of its lines, which are counted across subshells. */
function run(host: BashHost, script: Partial<HostScript> | string, { stdin }: Killing, each?: string): Finished {
    rmSync(host.at("/lines"), { force: true });
    const step =
        typeof script === "string"
            ? script
            : renderHostScript({ step: "test", body: "", ...script, bringsLibrary: true });
    // A process that outlives the kill, like the watchdog of `bounded`, must not write to a host that is being
    // restored.
    const orphan = "kill -0 $$ 2>/dev/null || kill -KILL $BASHPID";
    const counted = `printf . >>"$quorate_host/lines"; IFS= read -r quorate_lines <"$quorate_host/lines" || :`;
    // A kill loses no written data, so nothing needs to sync.
    const prelude = [
        `quorate_host=${host.at("")}`,
        'mkdir -p "$quorate_host/tmp"; export TMPDIR=$quorate_host/tmp',
        "sync() { :; }",
        `quorate_before= quorate_count=0 quorate_looks_only='${NO_SIDE_EFFECTS}'`,
        ...(each === undefined ? [] : [`set -T; trap '${orphan}; ${counted}; ${each}' DEBUG`]),
    ];
    return host.run(`${prelude.join("\n")}\n${step}`, stdin);
}

function endState(host: BashHost, { ignore, normalise = unchanged }: Killing): Record<string, string> {
    const kept = [...host.tree()].filter(([path]) => !IGNORED_FILES.test(path) && !ignore?.test(path));
    return Object.fromEntries(kept.sort().map(([path, content]) => [path, normalise(content)]));
}

/**
 * A rerun's list of changes may be longer, because it reloads services again. The body's own output must be the same.
 */
function assertReportsAllChanges(
    again: Finished,
    uninterrupted: Finished,
    { normalise = unchanged }: Killing,
    where: string,
): void {
    const [reported, expected] = [changes(again), changes(uninterrupted)];
    if (expected === undefined) assert.equal(normalise(again.stdout), normalise(uninterrupted.stdout), where);
    else
        assert.deepEqual(
            expected.filter((change) => !reported?.includes(change)),
            [],
            `${where}: changed and not told`,
        );
}

function changes({ stdout }: Finished): readonly string[] | undefined {
    if (!stdout.startsWith('{"changed":')) return undefined;
    return (JSON.parse(stdout) as { changed: string[] }).changed;
}

function unchanged(content: string): string {
    return content;
}
