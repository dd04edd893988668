/**
 * What is the same in every cluster is copied to a host once, and named by its hash. A step in the Pulumi state then holds only its
 * settings, its files and these lines, which run.sh expands on the host:
 *
 * - `#: step` starts a step.
 * - `#: include NAME HASH` stands for a shared script.
 * - `#: text LINE` stands for a line that itself starts with `#:`.
 */
import { createHash } from "node:crypto";
import { readdirSync } from "node:fs";
import * as path from "node:path";
import { CONTAINERD_UNIT, KUBELET_DROP_IN, KUBELET_UNIT } from "../containerRuntime/containerdConfig";
import { loadScript, readScript } from "../hostScript";
import { podNetworkFiles } from "../network/podNetworkFiles";
import { FIREWALL_UNIT, PACKET_FILTER_UNIT } from "../packetFilter/packetFilter";

interface SharedScript {
    readonly name: string;
    readonly hash: string;
    /** Without the last line break. */
    readonly text: string;
}

const DIRECTORY = "/var/lib/quorate/scripts";
const STEP = "#: step";
const INCLUDE = "#: include ";
const TEXT = "#: text ";
const RUNNER = loadScript(__dirname, "run.sh").trimEnd();

let loaded: readonly SharedScript[] | undefined;
let byFirstLine: ReadonlyMap<string, readonly SharedScript[]> | undefined;

/** All host scripts, and the systemd units of every node. */
function sharedScripts(): readonly SharedScript[] {
    if (loaded !== undefined) return loaded;
    const root = path.dirname(__dirname);
    const names = readdirSync(root, { recursive: true, encoding: "utf8" }).filter((name) => /\.(sh|lua)$/.test(name));
    const texts = {
        ...Object.fromEntries(podNetworkFiles().map((file) => [path.posix.basename(file.path), file.content])),
        "containerd.service": CONTAINERD_UNIT,
        "kubelet.service": KUBELET_UNIT,
        "10-kubeadm.conf": KUBELET_DROP_IN,
        "quorate-firewall.service": PACKET_FILTER_UNIT,
        "quorate-ports.service": FIREWALL_UNIT,
        ...Object.fromEntries(
            names.sort().map((name) => [name.replaceAll(path.sep, "/"), readScript(path.join(root, name)).text]),
        ),
    };
    const scripts = Object.entries(texts).map(([name, whole]) => {
        const text = whole.trimEnd();
        return { name, hash: hashOf(text), text };
    });
    loaded = [...new Map(scripts.map((script) => [script.hash, script])).values()];
    return loaded;
}

function hashOf(text: string): string {
    return createHash("sha256").update(text).digest("hex").slice(0, 16);
}

/** Changes with any shared script. */
export function sharedScriptsDigest(): string {
    const hashes = sharedScripts().map(({ hash }) => hash);
    return hashOf(hashes.sort().join());
}

/** The script that stores all shared scripts on a host, and its standard input. It is safe to rerun. */
export function delivery(): { readonly script: string; readonly stdin: string } {
    const entries = sharedScripts().map(({ hash, text }) => `${hash} ${Buffer.byteLength(text)}\n${text}`);
    return { script: loadScript(__dirname, "receive.sh"), stdin: entries.join("") };
}

/**
 * One script that runs the steps in order, on a host that has the shared scripts.
 * @param steps from `renderHostScript`
 */
export function compactSteps(steps: readonly string[]): string {
    const missing = "this host was reset or reinstalled, or lacks quorate's scripts: see Troubleshooting";
    const start = `runner=${DIRECTORY}/${hashOf(RUNNER)}; [ -s $runner ] || { echo "${missing}" >&2; exit 1; }; . $runner`;
    return `${start}\n${steps.map((step) => `${STEP}\n${withIncludes(escaped(step))}`).join("")}`;
}

/** One script that runs the steps in order, on a host that may lack the shared scripts. */
export function inlineSteps(steps: readonly string[]): string {
    const [only, ...others] = steps;
    if (only !== undefined && others.length === 0) return only;
    return `${RUNNER}\n${steps.map((step) => `${STEP}\n${escaped(step)}`).join("")}`;
}

/** The steps in a script, as the host runs them. References to another version's scripts stay as they are. */
export function expandSteps(script: string): readonly string[] {
    const [, ...steps] = script.split(new RegExp(`(?<=\\n)${STEP}\\n`));
    if (steps.length === 0) return [script];
    return steps.map((step) => step.replace(/(?<=^|\n)#: [^\n]*/g, expandLine));
}

function expandLine(line: string): string {
    if (line.startsWith(TEXT)) return line.slice(TEXT.length);
    return sharedScripts().find(({ hash }) => line.startsWith(INCLUDE) && line.endsWith(` ${hash}`))?.text ?? line;
}

function escaped(step: string): string {
    return step.replace(/(?<=^|\n)#:/g, `${TEXT}#:`);
}

/** Replaces each run of whole lines that is a shared script with a reference to it; of several, the longest. */
function withIncludes(step: string): string {
    const longestFirst = (): SharedScript[] => [...sharedScripts()].sort((a, b) => b.text.length - a.text.length);
    byFirstLine ??= Map.groupBy(longestFirst(), ({ text }) => text.replace(/\n.*/s, ""));
    let compact = "";
    for (let rest = step; rest !== "";) {
        const [line = ""] = rest.split("\n", 1);
        const shared = byFirstLine.get(line)?.find(({ text }) => rest.startsWith(`${text}\n`));
        compact += shared === undefined ? `${line}\n` : `${INCLUDE}${shared.name} ${shared.hash}\n`;
        rest = rest.slice(`${shared?.text ?? line}\n`.length);
    }
    return compact;
}
