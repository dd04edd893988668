import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { readScript, type ScriptFile } from "../../steps/hostScript";

/** shellcheck's codes for a variable that is not assigned, and for a script of which it checked nothing. */
const UNSET = 2154;
const UNPARSED = 1072;
/** The names of some scripts' functions, which in other scripts are programs or words of a message. */
const AMBIGUOUS = ["etcdctl", "install", "kubectl", "remove", "show"];

/**
 * Where the headers of host scripts differ from what the scripts use, as `file: message`.
 * @param files all host scripts, relative to `root`
 * @param exempt those that have no header
 */
export function headerFindings(root: string, files: readonly string[], exempt: readonly string[]): string[] {
    const scripts = new Map(files.map((file) => [path.join(root, file), readScript(path.join(root, file))]));
    const functions = new Set([...scripts.values()].flatMap(functionsOf)).difference(new Set(AMBIGUOUS));
    const checked = files.filter((file) => !exempt.includes(file));
    const unset = unsetVariables(checked.map((file) => scripts.get(path.join(root, file))!.text));
    return checked.flatMap((file, index) =>
        findingsOf(path.join(root, file), scripts, functions, unset[index]!).map((finding) => `${file}: ${finding}`),
    );
}

function findingsOf(
    file: string,
    scripts: ReadonlyMap<string, ScriptFile>,
    functions: ReadonlySet<string>,
    unset: readonly string[],
): string[] {
    const script = scripts.get(file)!;
    const { inputs, includes, requires } = script;
    const nameOf = (other: string): string => path.relative(path.dirname(file), other);
    const unknown = [...includes, ...requires].filter((other) => !scripts.has(other));
    if (unknown.length > 0) return unknown.map((other) => `its header names ${nameOf(other)}, which does not exist`);

    const withIncludes = (start: readonly string[]): ScriptFile[] => {
        const found = new Set(start);
        for (const each of found) for (const other of scripts.get(each)?.includes ?? []) found.add(other);
        return [...found].flatMap((each) => scripts.get(each) ?? []);
    };
    const loaded = withIncludes([file]);
    const defined = withIncludes([file, ...requires]).flatMap(functionsOf);
    const undefinedCalls = [...functions].filter((name) => !defined.includes(name) && calls(script, name));
    const isRead = (input: string): boolean =>
        input.endsWith("()")
            ? calls(script, input.slice(0, -2))
            : unset.includes(input) || new RegExp(`\\$\\{?#?${input}\\b`).test(codeOf(script));
    const serves = (other: string, users: readonly ScriptFile[]): boolean =>
        withIncludes([other]).some((part) => users.some((user) => user !== part && uses(user, part)));
    // A file without functions is included for what it does, such as taking a lock.
    const idle = includes.filter((other) => functionsOf(scripts.get(other)!).length > 0 && !serves(other, loaded));
    return [
        ...unset.filter((name) => !inputs.includes(name)).map((name) => `reads $${name}; add it to "# Inputs:"`),
        ...undefinedCalls
            .filter((name) => !inputs.includes(`${name}()`))
            .map((name) => `calls ${name}; add its file to "# Includes:" or "# Requires:"`),
        ...[
            ...inputs.filter((input) => !isRead(input)),
            ...[...idle, ...requires.filter((other) => !serves(other, [script]))].map(nameOf),
        ].map((name) => `does not use ${name}; remove it from the header`),
    ];
}

function codeOf({ text }: ScriptFile): string {
    return text.replace(/(^|\s)# .*/g, "");
}

function functionsOf({ text }: ScriptFile): string[] {
    return text.match(/(?<=^ *)\w+(?=\(\) [{(])/gm) ?? [];
}

/** Whether a script reads a variable of a library, or names one of its functions, also as in `"${manager}_install"`. */
function uses(script: ScriptFile, library: ScriptFile): boolean {
    const words = new Set(codeOf(script).match(/\w+/g));
    return (
        functionsOf(library).some((name) => words.has(name) || words.has(name.replace(/^[^_]+/, ""))) ||
        script.inputs.some((input) => new RegExp(`\\b${RegExp.escape(input)}=`).test(codeOf(library)))
    );
}

/** Quoted text without a command in it, a comment, and the value of an option. */
const NO_COMMANDS = /(?<=\s)(?:'[^']*'|"(?:[^"$\n]|\$(?!\())*"|#.*)| -\w \w+/g;
const CASE_LABEL = /^ *[\w |*-]+\)/gm;
const COMMAND_START = String.raw`(^|[$<]\(|[;&|{!] |\b(if|elif|then|else|do|while|until|retry \S+ \S+) ) *`;

/**
 * shellcheck does not know which commands exist, so this goes by the text. A name with an underscore also counts as an
 * argument, as in `wait_for 9 "the node" is_ready`.
 */
function calls({ text }: ScriptFile, name: string): boolean {
    if (!text.includes(name)) return false;
    const call = new RegExp(`${name.includes("_") ? "[\\s(]" : COMMAND_START}${name}(?=[\\s;)]|$)(?! =)`, "m");
    return call.test(`\n${text}`.replace(NO_COMMANDS, " _").replace(CASE_LABEL, ""));
}

/** The variables that each text reads and does not set, from one run of shellcheck. */
function unsetVariables(texts: readonly string[]): string[][] {
    if (texts.length === 0) return [];
    using directory = mkdtempDisposableSync(path.join(os.tmpdir(), "quorate-headers-"));
    for (const [index, text] of texts.entries()) writeFileSync(path.join(directory.path, String(index)), exposed(text));
    const options = ["--norc", "--format=json1", "--shell=bash", `--include=${UNSET},${UNPARSED}`];
    const { status, stdout, stderr, error } = spawnSync("shellcheck", [...options, ...texts.keys().map(String)], {
        cwd: directory.path,
        encoding: "utf8",
        env: { ...process.env, SHELLCHECK_OPTS: "" },
    });
    if (status !== 0 && status !== 1) throw new Error(`shellcheck failed: ${error?.message ?? stderr}`);
    const { comments } = JSON.parse(stdout) as { comments: { file: string; code: number; message: string }[] };
    const unparsed = comments.find(({ code }) => code === UNPARSED);
    if (unparsed) throw new Error(`shellcheck cannot parse this script:\n${texts[Number(unparsed.file)]}`);
    return texts.map((_, index) =>
        comments.filter(({ file }) => file === String(index)).map(({ message }) => message.replace(/ .*/, "")),
    );
}

/** Rewrites the references that shellcheck overlooks: within `${...}`, with a default, after `-n` or `-z`, and in an array. */
function exposed(text: string): string {
    return text
        .replace(/\$\{[^}$\n]*\$\{?(\w+)/g, "$${$1}$&")
        .replace(/(\$\{\w+(?:\[[^\]]*\])?):?[-+?]/g, "$1#")
        .replace(/ -[nz] (?="?\$)/g, " -e ")
        .replace(/(?<=(?:^|\s)\w+)\+?=\(/g, "=$$(: ");
}
