import { createHash } from "node:crypto";
import { type Stats, lstatSync, readFileSync, readdirSync, readlinkSync } from "node:fs";
import path from "node:path";
import type { HostsLab } from "../hostsLab";
import { withoutNew } from "./canonical";

/** Ignored: the files that a running system writes by itself, and the data of etcd, containerd and kubelet. */
const LEFT_OUT =
    /^\/(var\/(log|cache|tmp)|var\/lib\/(systemd|containerd|etcd|cni)|root|home|run|tmp|etc\/\.pwd\.lock)(\/|$)/;
/** The kubelet files that are still compared: its settings and certificates. */
const OF_KUBELET = /^\/var\/lib\/kubelet(\/(config\.yaml|kubeadm-flags\.env|instance-config\.yaml|pki(\/.*)?))?$/;
/** For keys, certificates, credentials, tokens and IDs, only name, mode and owner are compared. */
const ONLY_PRESENT = [
    /\.(key|crt|pem|pub)$/,
    /^\/etc\/kubernetes\/[a-z-]+\.conf$/,
    /^\/etc\/kubernetes\/quorate\/(token|encryption\.yaml)$/,
    /^\/var\/lib\/quorate\/owner$/,
];
/** This file's lines are sorted before comparison: steps append to it, and Pulumi runs some of them concurrently. */
const UNORDERED = "/var/lib/quorate/files";
/** The creation time in a file's name. */
const DATED = /-\d{4}-\d\d-\d\d-\d\d-\d\d-\d\d/;

/** One line for each file that a host has in addition to its image: path, type, mode, owner and content hash. */
export function hostFiles(lab: HostsLab, host: string): string[] {
    const directory = path.join(lab.state, "hosts", host);
    const own = walk(path.join(directory, "upper"), "").filter(([name]) => !LEFT_OUT.test(name));
    const kubelet = walk(path.join(directory, "kubelet"), "/var/lib/kubelet").filter(([name]) => OF_KUBELET.test(name));
    const lines = [...own, ...kubelet].map(([name, file]) => `${host}:${line(name, file)}`);
    return [...new Set(lines)].sort();
}

/** Every file below a local directory, by its path on the host. */
function walk(directory: string, place: string): (readonly [name: string, file: string])[] {
    return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
        const [name, file] = [`${place}/${entry.name}`, path.join(directory, entry.name)];
        return [[name, file] as const, ...(entry.isDirectory() ? walk(file, name) : [])];
    });
}

function line(name: string, file: string): string {
    const stats = lstatSync(file);
    const facts = `${(stats.mode & 0o7777).toString(8)} ${stats.uid}:${stats.gid}`;
    return `${name.replace(DATED, "-(time)")} ${facts} ${contentOf(name, file, stats)}`;
}

function contentOf(name: string, file: string, stats: Stats): string {
    if (stats.isDirectory()) return "folder";
    if (stats.isSymbolicLink()) return `-> ${readlinkSync(file).replace(DATED, "-(time)")}`;
    if (!stats.isFile()) return "special";
    if (ONLY_PRESENT.some((pattern) => pattern.test(name))) return "(new each time)";
    const content = readFileSync(file);
    const ordered = (text: string) => (name === UNORDERED ? text.split("\n").sort().join("\n") : text);
    const compared = content.includes(0) ? content : withoutNew(ordered(content.toString("latin1")));
    return createHash("sha256").update(compared).digest("hex").slice(0, 16);
}
