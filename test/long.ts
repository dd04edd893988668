import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { removeAbandonedLabs } from "./runner/abandonedLabs";
import { conclude, type Counts } from "./runner/counts";
import { currentRevision, longTestFile, readResults, recordRun } from "./runner/longRecord";
import { pending, resultTable } from "./runner/longResults";
import { checkout, handleInterrupts, mocha, runScript, wasInterrupted } from "./runner/programs";
import { RELEASE_GATE } from "./runner/releaseGate";
import { type Step, missingForLab, performAll } from "./runner/steps";

const DIRECTORY = "test/lab/long";
const ENDING = ".test.ts";
const IS_ON_EXISTING_LAB = process.env["QUORATE_TEST_LAB"] === "existing";
/** Whether only part of a test runs. Such a result is not recorded. */
const IS_PARTIAL = IS_ON_EXISTING_LAB || process.env["QUORATE_PHASES"] !== undefined;

/** The tests that `npm run test:long` can run, by name: those that take too long for `npm test` and `npm run test:lab`. */
function available(): string[] {
    const directory = path.join(checkout, DIRECTORY);
    const files = existsSync(directory) ? readdirSync(directory) : [];
    return files.filter((file) => file.endsWith(ENDING)).map((file) => file.slice(0, -ENDING.length));
}

/** Exits with 2, and lists the tests. */
function refuse(why: string): never {
    const usage = "npm run test:long -- --gate | --rotate COUNT | --all | --table | NAME... [--grep TITLE]";
    console.error(`${why}; ${usage} runs one or more of: ${available().join(", ")}`);
    return process.exit(2);
}

async function longTest(name: string, grep: readonly string[]): Promise<Counts> {
    const counts = await mocha(name, [longTestFile(name), ...grep]);
    const total = counts.passed + counts.failed.length + counts.skipped.length;
    const failed = total > 0 ? counts.failed : [`${name}: no test matches`];
    return { ...counts, failed: [...failed, ...removeLabs()] };
}

/** An abandoned lab can be what `QUORATE_TEST_LAB=existing` is meant to use. */
const removeLabs = (): string[] => (IS_ON_EXISTING_LAB ? [] : removeAbandonedLabs());

async function recordedTest(name: string): Promise<Counts> {
    const [{ commit, digestOf }, started] = [currentRevision(), Date.now()];
    const counts = await longTest(name, []);
    if (wasInterrupted()) return counts;
    recordRun(name, {
        commit,
        digest: currentRevision().digestOf(name) === digestOf(name) ? digestOf(name) : undefined,
        passed: counts.passed,
        failed: counts.failed.length,
        skipped: counts.skipped.length,
        seconds: Math.round((Date.now() - started) / 1000),
        finishedAt: Date.now(),
    });
    return counts;
}

/** Builds, and then runs the tests one at a time. */
async function runTests(names: readonly string[], run: Step["run"]): Promise<Counts[]> {
    const built = await performAll([{ title: "build", run: (title) => runScript("build", title) }]);
    const leftovers = { passed: 0, failed: missingForLab() === undefined ? removeLabs() : [], skipped: [] };
    const prepared = [...built, leftovers];
    if (prepared.some(({ failed }) => failed.length > 0)) return prepared;
    return [...prepared, ...(await performAll(names.map((title) => ({ title, missing: missingForLab, run }))))];
}

const rotatingTests = (): string[] => available().filter((name) => !RELEASE_GATE.includes(name));
const stillToPass = (names: readonly string[]): string[] => pending(names, readResults(), currentRevision().digestOf);

/** @returns the exit status: 0 if the required tests have passed on this code */
function printTables(required: readonly string[]): number {
    const [results, { digestOf }] = [readResults(), currentRevision()];
    const table = (names: readonly string[]): string => resultTable(names, results, digestOf, Date.now());
    console.log(`Rotation:\n\n${table(rotatingTests())}\n\nRelease gate:\n\n${table(RELEASE_GATE)}`);
    return pending(required, results, digestOf).length === 0 ? 0 : 1;
}

/** Runs those of the tests that have not passed on this code. @returns the exit status */
async function runPending(required: readonly string[]): Promise<number> {
    if (IS_PARTIAL) refuse("this runs whole tests on their own labs: unset QUORATE_TEST_LAB and QUORATE_PHASES");
    const names = stillToPass(required);
    if (names.length > 0) {
        console.log(`to run: ${names.join(", ")}`);
        conclude(await runTests(names, recordedTest));
        console.log("");
    }
    return printTables(required);
}

async function main(args: string[]): Promise<number> {
    if (args.join() === "--table") return printTables(RELEASE_GATE);
    if (args.join() === "--gate") return runPending(RELEASE_GATE);
    if (args.join() === "--all") return runPending(available());
    if (args[0] === "--rotate") {
        if (!/^[1-9]\d*$/.test(args.slice(1).join())) refuse("--rotate needs the number of tests to run");
        return runPending(stillToPass(rotatingTests()).slice(0, Number(args[1])));
    }
    const grep = args.slice(0, -1).includes("--grep") ? args.splice(args.indexOf("--grep"), 2) : [];
    const unknown = args.filter((name) => !available().includes(name));
    if (args.length === 0) refuse("no test is named");
    if (unknown.length > 0) refuse(`no long test is named ${unknown.join(" or ")}`);
    return conclude(
        await runTests(args, grep.length > 0 || IS_PARTIAL ? (name) => longTest(name, grep) : recordedTest),
    );
}

handleInterrupts();
void main(process.argv.slice(2)).then((status) => (process.exitCode = status));
