import { readFileSync } from "node:fs";
import * as path from "node:path";
import { shellQuote } from "./shellQuote";

/** The directory of quorate's shell library on a host. The step `prepare` installs it. */
export const LIBRARY_DIRECTORY = "/usr/local/lib/quorate";

const FILE_END = "QUORATE_FILE";

/**
 * A file that a step writes on its host. Previews show it, so only a component's `files` may hold a secret
 * (`hasExtraFiles`).
 */
export interface HostFile {
    readonly path: string;
    /** Octal permissions, for example `0644`. */
    readonly mode: string;
    readonly content: string;
    /** The host replaces the versions in it by those of its active release. List its path in release/switch.sh, too. */
    readonly isVersioned?: true;
    /** A variable of the prelude, with lines that only the host knows. Its value, if any, starts with a line break, and follows the content. */
    readonly appends?: string;
}

/** Settings of a script by name; they become shell variables, arrays from lists. */
export type ShellSettings = Readonly<Record<string, string | number | boolean | readonly string[]>>;

/** One step on one host, as data. */
export interface HostScript {
    /** Names the step in logs on the host: `prepare`, `load-balancer`. */
    readonly step: string;
    readonly settings?: ShellSettings;
    /** Bash, run before the files are replaced. */
    readonly prelude?: string;
    readonly files?: readonly HostFile[];
    /** Bash, run after the files are in place. */
    readonly body: string;
    /** Inlines the shell library, for the step that installs it. */
    readonly bringsLibrary?: boolean;
    /**
     * Runs without the library, the log and the host lock, and prints its own result. For a host that is not yet the
     * cluster's.
     */
    readonly alone?: boolean;
    /**
     * The host records its files and units for `quorate diff`, and its text for `quorate reconcile`. It must have no secret input,
     * and be listed in drift/driftScripts.ts.
     */
    readonly hasBaseline?: true;
    /** The body uses release/release.sh. */
    readonly usesRelease?: true;
    /** `own`: the body prints its result itself, in place of the list of changes. */
    readonly output?: "own";
}

/** The cluster that a host must belong to before a step changes it. */
export interface Owner {
    readonly cluster: string;
    readonly host: string;
}

/** A shell file: what its header declares, and the text that hosts get. */
export interface ScriptFile {
    /** The variables that it reads and does not set, and as `name()` the functions that its renderer chooses. */
    readonly inputs: readonly string[];
    /** The paths of the files that `loadScript` puts before it. */
    readonly includes: readonly string[];
    /** The paths of the files that it calls, and that its renderer or the script that includes it brings. */
    readonly requires: readonly string[];
    /** Without the header, so that a change of the header alone reruns no step. */
    readonly text: string;
}

const HEADER = /(?<=^|^#!.*\n)(?:# (?:Inputs|Includes|Requires): .*\n)+\n?/;

/** Reads one shell file, without the files that it includes. */
export function readScript(file: string): ScriptFile {
    const source = readFileSync(file, "utf8");
    const lines = HEADER.exec(source)?.[0].split("\n") ?? [];
    const words = (key: string): string[] =>
        lines.flatMap((line) => (line.startsWith(`# ${key}: `) ? line.trim().split(/ +/).slice(2) : []));
    const paths = (key: string): string[] => words(key).map((name) => path.join(path.dirname(file), name));
    return {
        inputs: words("Inputs"),
        includes: paths("Includes"),
        requires: paths("Requires"),
        text: source.replace(HEADER, ""),
    };
}

/** Reads a shell script from the directory of its renderer, after the files that it includes, each of them once. */
export function loadScript(directory: string, name: string): string {
    const loaded = new Set<string>();
    const load = (file: string): string => {
        if (loaded.has(file)) return "";
        loaded.add(file);
        const { includes, text } = readScript(file);
        return includes.map(load).join("") + text;
    };
    return load(path.join(directory, name));
}

/** A step whose files all belong to one unit: starts the unit, and restarts it if any of them has changed. */
export function daemonStep(step: string, unit: string, content: string, files: readonly HostFile[]): HostScript {
    return {
        step,
        hasBaseline: true,
        files: [...files, { path: `/etc/systemd/system/${unit}`, mode: "0644", content }],
        body: [
            "if is_changed /etc/systemd/system/; then limited 60 systemctl daemon-reload; fi",
            `if is_changed /; then ensure_service ${unit} restart; else ensure_service ${unit}; fi`,
        ].join("\n"),
    };
}

/** Where a host keeps its releases, and the function `with_release`. */
export const RELEASE_LIBRARY = loadScript(__dirname, "release/release.sh").trimEnd();

/** The functions that all steps share. */
export function stepLibrary(): string {
    return loadScript(__dirname, "steps.sh");
}

/**
 * The text of a step: settings, files and body. Deterministic, so that a preview shows only real changes.
 * @param owner the step does nothing on a host without this ownership marker
 */
export function renderHostScript(script: HostScript, owner?: Owner): string {
    const whose = owner === undefined ? "" : ` ${owner.cluster} ${owner.host}`;
    return [
        `# quorate: ${script.step}`,
        "set -euo pipefail",
        ...(script.alone ? [] : [functionsOf(script), `begin ${script.step}${whose}`]),
        ...renderSettings({ ...script.settings, ...(script.hasBaseline && { has_baseline: true }) }),
        ...(script.usesRelease || script.files?.some(({ isVersioned }) => isVersioned) ? [RELEASE_LIBRARY] : []),
        ...(script.prelude === undefined ? [] : [script.prelude.trimEnd()]),
        ...(script.files ?? []).map(renderFile),
        script.body.trimEnd(),
        ...(script.alone ? [] : [script.output === "own" ? "settle" : "finish"]),
        "",
    ].join("\n");
}

function functionsOf({ bringsLibrary }: HostScript): string {
    return bringsLibrary ? stepLibrary().trimEnd() : `. ${LIBRARY_DIRECTORY}/steps.sh`;
}

/** Settings as lines of shell. */
export function renderSettings(settings: ShellSettings = {}): readonly string[] {
    return Object.entries(settings).map(([name, value]) => `${name}=${renderValue(value)}`);
}

function renderValue(value: string | number | boolean | readonly string[]): string {
    if (typeof value === "object") return `(${value.map(shellQuote).join(" ")})`;
    return shellQuote(String(value));
}

function renderFile({ path: target, mode, content, isVersioned, appends }: HostFile): string {
    let end = FILE_END;
    while (content.includes(`${end}\n`) || content.endsWith(end)) end += "_";
    const text = content.endsWith("\n") || content === "" ? content : `${content}\n`;
    const put = isVersioned ? "put_versioned" : "put_file";
    if (appends) return `${put} ${mode} ${shellQuote(target)} <<<${shellQuote(text.slice(0, -1))}"\${${appends}-}"`;
    return `${put} ${mode} ${shellQuote(target)} <<'${end}'\n${text}${end}`;
}
