import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { hostProcesses, machineCgroups } from "../../lab/hosts/cgroups";
import { finish } from "../../lab/process";
import { until } from "../../lab/wait";
import type { HostsLab } from "./hostsLab";
import { difference } from "./likeness/canonical";

/** A host's state: one line for each file and process. */
export type Fingerprint = readonly string[];

/** Files that change by themselves or through a login, and the temporary file systems /proc, /sys, /run and /tmp. */
const CHANGING = [
    "/var/log/journal", // every login and every command of sudo is noted
    ...["/var/log/wtmp", "/var/log/btmp", "/var/log/lastlog", "/var/lib/wtmpdb"], // who logged in
    "/var/lib/systemd/timers", // when timers last rang
];

const SETTLED_MS = 15_000;

/**
 * Lists each file's type, mode, owner, size, change time and content, and each process with its start time. It reads
 * from outside the host, because a login would change files. The image is read-only, so only the layer above it is
 * listed. Files shared with other hosts are compared by size and time.
 */
export async function fingerprint(lab: HostsLab, host: string): Promise<Fingerprint> {
    const directory = path.join(lab.state, "hosts", host);
    const directories = [
        ["upper", ""],
        ["containerd", "/var/lib/containerd"],
        ["kubelet", "/var/lib/kubelet"],
        ["etcd", "/var/lib/etcd"],
    ] as const;
    const files = await Promise.all(directories.map(([dir, place]) => filesOf(path.join(directory, dir), place)));
    return [...files.flat(), ...processesOf(lab, host)].sort();
}

/** Asserts that a host's files and processes are unchanged. Waits for processes that are exiting. */
export async function assertSame(lab: HostsLab, host: string, before: Fingerprint): Promise<void> {
    const differences = await until({
        what: `${host} to be as before`,
        deadlineMs: SETTLED_MS,
        intervalMs: 1000,
        observe: async () => difference(before, await fingerprint(lab, host)),
        satisfied: (lines) => lines.length === 0,
        describe: (lines) => lines.slice(0, 40).join("\n"),
    });
    assert.deepEqual(differences, []);
}

/** One line for each file below a local directory, which the host sees at `place`. */
async function filesOf(directory: string, place: string): Promise<string[]> {
    const [listed, hashed] = await Promise.all([
        find(directory, ["-printf", "%p\\t%y %m %U:%G %s %T@ %l\\0"]),
        find(directory, ["-type", "f", "-links", "1", "-exec", "sha256sum", "--zero", "{}", "+"]),
    ]);
    const hashes = new Map(hashed.map((line) => [line.slice(66), line.slice(0, 64)]));
    return listed.flatMap((line) => {
        const [file = "", facts = ""] = line.split("\t");
        const name = `${place}${file.slice(directory.length)}`;
        if (CHANGING.some((changing) => name === changing || name.startsWith(`${changing}/`))) return [];
        // The preflight checks create and remove a directory there, which changes its time.
        if (name === "/var/lib") return [];
        return [`${name} ${facts} ${hashes.get(file) ?? ""}`];
    });
}

async function find(directory: string, words: readonly string[]): Promise<string[]> {
    const { status, stdout, stderr } = await finish("find", [directory, "-xdev", ...words]);
    assert.equal(status, 0, stderr);
    return stdout.split("\0").filter(Boolean);
}

function processesOf(lab: HostsLab, host: string): string[] {
    return hostProcesses(machineCgroups(), host, lab.state).flatMap((pid) => {
        try {
            const words = readFileSync(`/proc/${pid}/cmdline`, "utf8").replaceAll("\0", " ");
            const started = readFileSync(`/proc/${pid}/stat`, "utf8")
                .replace(/^.*\) /, "")
                .split(" ")[19];
            return [`process ${pid}, started ${started}: ${words}`];
        } catch {
            return []; // the process has exited
        }
    });
}
