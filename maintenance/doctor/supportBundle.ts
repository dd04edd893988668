import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { redact } from "../base/redact";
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

/** A probe's output is the container's own, like its log. */
const PROBE_OUTPUT = /(probe failed:|probeResult="failure" output=)[^]*/gi;

function json(value: unknown): string {
    const replacer = (key: string, each: unknown) => {
        if (OMITTED.has(key)) return undefined;
        if (key === "terminated") return { ...(each as object), message: undefined };
        return typeof each === "string" ? redact(each).replace(PROBE_OUTPUT, "$1 [redacted]") : each;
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
    using scratch = mkdtempDisposableSync(join(tmpdir(), "quorate-support-"));
    for (const [name, text] of Object.entries(files)) {
        const file = join(scratch.path, "quorate-support", name);
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, text);
    }
    const archive = execFileSync("tar", ["-czf", "-", "-C", scratch.path, "quorate-support"], { maxBuffer: 2 ** 30 });
    replaceFile(path, archive, 0o600);
}
