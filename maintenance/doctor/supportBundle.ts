import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { replaceFile } from "../base/replaceFile";
import type { StatusReport } from "../report/statusShape";
import type { Diagnosis } from "./diagnosis";
import type { Examination } from "./examination";

/** Fields in which users put secrets. A container's termination message can be the end of its log. */
const OMITTED = new Set([
    "annotations",
    "env",
    "args",
    "command",
    "httpHeaders",
    "managedFields",
    "log",
    "options",
    "volumeAttributes",
]);

/** Patterns of secrets that a log line or an event may still contain, each with its replacement. */
const SECRETS: readonly (readonly [RegExp, string])[] = [
    [/-----BEGIN [A-Z ]*PRIVATE KEY-----[^]*?(-----END [A-Z ]*-----|$)/g, "[redacted]"],
    [/\beyJ[\w-]{8,}\.[\w-]{8,}\.?[\w-]*|AGE-SECRET-KEY-\w+|\b[a-z0-9]{6}\.[a-z0-9]{16}\b(?![.-]\w)/g, "[redacted]"],
    [/\b(Bearer|Basic|Authorization: *(?!Bearer|Basic)\w+) +[\w+/=.~-]{8,}/gi, "$1 [redacted]"],
    [/(:\/\/)(?:[^/\s:@]*:(?!\d+\/)\S*|[^/\s]+)@/g, "$1[redacted]@"],
    // A line of a PEM block, or an embedded key.
    [/^[A-Za-z0-9+/]{40,}=*$|\bLS0t[A-Za-z0-9+/]+=*/gm, "[redacted]"],
    // A probe's output is the container's own.
    [/(probe failed:|probeResult="failure" output=)[^]*/gi, "$1 [redacted]"],
    [/(--[\w-]*(?:pass|secret|token|key)[\w-]* +)[^-\s]\S*/gi, "$1[redacted]"],
    [
        /((?:pass(?:w(?:or)?d|phrase|\b)|secret|token|credentials?|signature|(?:api|access|account|private)[-_]?key)\w*\\?["']?\s*[=:]\s*)(\\?"[^"]*"|'[^']*'|[^\s&,]+)/gi,
        "$1[redacted]",
    ],
    // kubelet logs the whole spec of a container that it cannot start.
    [/&Container\{.*/g, "[redacted]"],
];

/** The text without keys, tokens and passwords. */
export function redact(text: string): string {
    return SECRETS.reduce((left, [pattern, replacement]) => left.replace(pattern, replacement), text);
}

function json(value: unknown): string {
    const replacer = (key: string, each: unknown) => {
        if (OMITTED.has(key)) return undefined;
        if (key === "terminated") return { ...(each as object), message: undefined };
        return typeof each === "string" ? redact(each) : each;
    };
    return `${JSON.stringify(value, replacer, 2)}\n`;
}

/** The files of a support bundle, by path. Secrets and ConfigMaps are never read, and pod logs are left out. Pure. */
export function supportFiles(
    { inventory, hosts, nodes, pods, services, networkPolicies, events }: Examination,
    status: StatusReport,
    findings: readonly Diagnosis[],
): Readonly<Record<string, string>> {
    const documents = { findings, status, inventory, nodes, pods, services, networkPolicies, events };
    return Object.fromEntries([
        ...Object.entries(documents).map(([name, value]) => [`${name}.json`, json(value)]),
        ...Object.entries(hosts).map(([name, state]) => [`hosts/${name}.json`, json(state)]),
    ]) as Record<string, string>;
}

/** Writes them as a .tar.gz that only its owner can read. @throws Error if tar is missing or the file cannot be written */
export function writeSupportBundle(path: string, files: Readonly<Record<string, string>>): void {
    const scratch = mkdtempSync(join(tmpdir(), "quorate-support-"));
    try {
        for (const [name, text] of Object.entries(files)) {
            const file = join(scratch, "quorate-support", name);
            mkdirSync(dirname(file), { recursive: true });
            writeFileSync(file, text);
        }
        const archive = execFileSync("tar", ["-czf", "-", "-C", scratch, "quorate-support"], { maxBuffer: 2 ** 30 });
        replaceFile(path, archive, 0o600);
    } finally {
        rmSync(scratch, { recursive: true, force: true });
    }
}
