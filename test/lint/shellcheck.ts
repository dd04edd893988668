import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { type HostScript, readScript, renderHostScript } from "../../steps/hostScript";
import { missingProgram } from "../runner/requirements";
import { headerFindings } from "./scriptHeaders";

/** The shell files of the first release. A changed byte reruns a step on every host, so only new lines are checked. */
const EXEMPT = "test/lint/shellcheckExempt.txt";
/** Their lines are exempt as of this released commit. */
const EXEMPTION = "d3fe14fed8ad179c3ba2233a0941c39593534b77";
const SKIPPED = /(^|\/)(\.git|node_modules)$|^(dist|test\/fixtures)$/;
const SHEBANG = /^#!.*\b(ba|da|k)?sh\b/;
/** Unused variable, unreachable command, unused function: a library's finding only if no script uses it. */
const UNUSED = [2034, 2317, 2329];
/** Exempt scripts call most functions indirectly, which shellcheck reports on every line of those functions. */
const UNREACHABLE = [2317, 2329];
/** shellcheck stopped parsing, and checked nothing. */
const UNPARSED = 1072;

/** Scripts as hosts get them. */
export interface Rendered {
    readonly steps: readonly HostScript[];
    readonly maintenance: readonly string[];
}

/** Line numbers by file. */
type Lines = ReadonlyMap<string, ReadonlySet<number>>;

interface Comment {
    readonly line: number;
    readonly code: number;
    readonly message: string;
}

/**
 * Findings in the shell files under `root`, as `file:line: message`. A file that is part of rendered scripts is checked
 * within each of them, and any other file by itself.
 * @param added the only lines of exempt files on which findings are reported
 */
export async function shellFindings(
    root: string,
    exempt: readonly string[],
    render: () => Rendered,
    added: Lines = new Map(),
): Promise<string[]> {
    const files = shellFiles(root);
    const missing = exempt
        .filter((file) => !files.includes(file))
        .map((file) => `${file}: no such shell file; remove it from ${EXEMPT}, or update its path`);
    const checked = files.filter((file) => !exempt.includes(file) || added.has(file));
    if (checked.length === 0) return missing;
    if (missingProgram("shellcheck") !== undefined)
        throw new Error("install shellcheck (Debian: apt-get install shellcheck; macOS: brew install shellcheck)");
    const scripts = textsOf(render());
    return [
        ...missing,
        ...checked.flatMap((file) => {
            const only = exempt.includes(file) ? added.get(file) : undefined;
            return findingsOf(root, file, scripts, only);
        }),
    ];
}

/**
 * The lines of the work tree's shell files that are new or changed since a commit, following moved files.
 * @returns undefined if the checkout lacks that commit, as a shallow clone or a source archive does
 */
export function linesAddedSince(root: string, commit: string): Lines | undefined {
    const git = (...args: string[]) => spawnSync("git", args, { cwd: root, encoding: "utf8", maxBuffer: 2 ** 26 });
    if (git("cat-file", "-e", `${commit}^{commit}`).status !== 0) return undefined;
    // Unlike `git diff`, this ignores the user's settings for prefixes, colours and context.
    const { status, stdout, stderr } = git("diff-index", "--find-renames", "--unified=0", commit, "--", "*.sh", ".ci");
    if (status !== 0) throw new Error(`git diff-index failed: ${stderr}`);
    const added = new Map<string, Set<number>>();
    for (const patch of stdout.split(/^diff --git /m)) {
        const file = /^\+\+\+ b\/(.+)$/m.exec(patch)?.[1];
        const lines = [...patch.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))? @@/gm)].flatMap(([, first, count = "1"]) =>
            Array.from({ length: Number(count) }, (_, index) => Number(first) + index),
        );
        if (file !== undefined && lines.length > 0) added.set(file, new Set(lines));
    }
    return added;
}

function shellFiles(root: string, directory = ""): string[] {
    return readdirSync(path.join(root, directory), { withFileTypes: true }).flatMap((entry) => {
        const name = path.posix.join(directory, entry.name);
        if (SKIPPED.test(name)) return [];
        if (entry.isDirectory()) return shellFiles(root, name);
        const isShell =
            entry.isFile() && (name.endsWith(".sh") || SHEBANG.test(readFileSync(path.join(root, name), "latin1")));
        return isShell ? [name] : [];
    });
}

/**
 * A file that a step installs is checked as a separate script: inside the step it is a here-document, which nothing
 * checks.
 */
function textsOf({ steps, maintenance }: Rendered): string[] {
    const bodies = steps.map((step) => renderHostScript({ ...step, files: [], bringsLibrary: true }));
    const installed = steps.flatMap(({ files = [] }) => files.map(({ content }) => content));
    return [...new Set([...bodies, ...installed, ...maintenance])];
}

function findingsOf(root: string, file: string, scripts: readonly string[], only?: ReadonlySet<number>): string[] {
    const source = readFileSync(path.join(root, file), "utf8");
    const text = readScript(path.join(root, file)).text.trimEnd();
    const lines = source.trimEnd().split("\n").length;
    const headerLines = lines - text.split("\n").length;
    const uses = scripts.flatMap((script) => {
        const index = `\n${script}\n`.indexOf(`\n${text}\n`);
        return index < 0 ? [] : [{ script, offset: script.slice(0, index).split("\n").length - 1 - headerLines }];
    });
    const results = (uses.length > 0 ? uses : [{ script: source, offset: 0 }]).map(({ script, offset }) =>
        commentsOn(script)
            .map((comment) => ({ ...comment, line: comment.line - offset }))
            .filter(({ line, code }) => (line > headerLines && line <= lines) || code === UNPARSED),
    );
    const isInAll = ({ line, code }: Comment) =>
        results.every((result) => result.some((other) => other.line === line && other.code === code));
    const findings = results
        .flat()
        .filter((comment) => !UNUSED.includes(comment.code) || isInAll(comment))
        .filter(({ line, code }) => !only || code === UNPARSED || (only.has(line) && !UNREACHABLE.includes(code)))
        .map(({ line, code, message }) => `${file}:${Math.min(Math.max(line, 1), lines)}: SC${code} ${message}`);
    if (findings.length > 0 && uses.length === 0 && file.startsWith("steps/")) {
        findings.push(
            `${file}: checked without injected variables: no script in test/unit/steps/renderedScripts.ts contains it unchanged`,
        );
    }
    return [...new Set(findings)];
}

const checkedScripts = new Map<string, readonly Comment[]>();

/** A script consists of several files, and shellcheck takes up to two seconds for it. */
function commentsOn(script: string): readonly Comment[] {
    const comments = checkedScripts.get(script) ?? shellcheck(script);
    checkedScripts.set(script, comments);
    return comments;
}

function shellcheck(script: string): Comment[] {
    const shell = script.startsWith("#!") ? [] : ["--shell=bash"];
    const { status, stdout, stderr, error } = spawnSync("shellcheck", ["--norc", "--format=json1", ...shell, "-"], {
        // shellcheck 0.11 reports a function that is only called indirectly as SC2329, and older versions as SC2317.
        input: script.replaceAll("disable=SC2317", "disable=SC2317,SC2329"),
        encoding: "utf8",
        env: { ...process.env, SHELLCHECK_OPTS: "" },
    });
    if (status !== 0 && status !== 1) throw new Error(`shellcheck failed: ${error?.message ?? stderr}`);
    return (JSON.parse(stdout) as { comments: Comment[] }).comments;
}

async function main(): Promise<readonly string[]> {
    const root = path.resolve(__dirname, "../..");
    const exempt = readFileSync(path.join(root, EXEMPT), "utf8").split(/\r?\n/).filter(Boolean);
    const added = linesAddedSince(root, EXEMPTION);
    if (added === undefined) {
        process.stderr.write(
            `not checked: new lines in the files of ${EXEMPT}; this checkout lacks commit ${EXEMPTION.slice(0, 8)} (run git fetch --unshallow)\n`,
        );
    }
    const render = (): Rendered => {
        const { steps, SENT } =
            // eslint-disable-next-line @typescript-eslint/no-require-imports -- slow to load, and needless without new files
            require("../unit/steps/renderedScripts") as typeof import("../unit/steps/renderedScripts");
        return { steps: steps(), maintenance: SENT };
    };
    const findings = await shellFindings(root, exempt, render, added);
    const hostScripts = shellFiles(root, "steps");
    return [...findings, ...headerFindings(root, hostScripts, exempt)];
}

if (require.main === module) {
    void main()
        .catch((error: Error) => [error.message])
        .then((findings) => {
            for (const finding of findings) process.stderr.write(`${finding}\n`);
            process.exitCode = findings.length === 0 ? 0 : 1;
        });
}
