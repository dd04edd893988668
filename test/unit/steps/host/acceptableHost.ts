import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../../model/clusterConfig";
import { type Acceptance, renderAccept } from "../../../../steps/host/acceptScript";
import { type HostScript, renderHostScript } from "../../../../steps/hostScript";
import { configWith } from "../../model/sampleConfig";
import type { BashHost, Finished } from "../bashHost";

export const FOUNDING = "0f1e2d3c4b5a6978";
export const MARK = "/var/lib/quorate/owner";

/**
 * The fake file system's statistics: available blocks, total blocks, block size, available inodes, total inodes. That
 * is 40 GiB, half of it free.
 */
export const SPACE = "5242880 10485760 4096 1300000 2600000";

/** The fake commands of a host that passes the preflight checks. Each can be overridden. */
const FAKE_COMMANDS: Readonly<Record<string, string>> = {
    id: "echo 0",
    ss: ":",
    ps: "echo systemd; echo sshd",
    uname: "echo 6.12.0-1-amd64",
    date: "echo 2026",
    stat: `case "$*" in *%T*) echo cgroup2fs ;; *%a*) echo ${SPACE} ;; *) exec /usr/bin/stat "$@" ;; esac`,
    systemctl: "exit 3",
    "systemd-detect-virt": "exit 1",
    timedatectl: "echo yes",
    "apt-get": ":",
    "dpkg-query": "echo install ok installed",
    haproxy: "echo 'HAProxy version 3.0.11-1 2025/06/03'",
    sysctl: "echo 1",
    modprobe: ":",
    ip: 'echo "$4 dev eth0 src 10.89.0.31"',
    timeout: fakeConnections(""),
};

/**
 * A fake `timeout` that simulates TCP connection attempts. `cases` sets the result for some `ADDRESS PORT` pairs; all
 * other connections are refused, and nothing responds at the VIP.
 */
export function fakeConnections(cases: string): string {
    return `shift
        [ "$1" = bash ] || exec "$@"
        for door in "\${@:5}"; do
            case $door in ${cases} "10.89.0.10 6443") echo "$door bash: connect: No route to host" ;; *) echo "$door bash: connect: Connection refused" ;; esac
        done`;
}

/** Makes a host pass the preflight checks, with these commands overridden. */
export function makeAcceptable(host: BashHost, overrides: Readonly<Record<string, string>> = {}): BashHost {
    host.write("/run/systemd/system/x", "");
    host.write("/var/lib/dpkg/status", "");
    for (const [name, body] of Object.entries({ ...FAKE_COMMANDS, ...overrides })) host.fake(name, body);
    return host;
}

export interface AcceptOptions extends Partial<Acceptance> {
    readonly name?: string;
    readonly change?: (input: ClusterConfigInput) => void;
}

export function acceptScript({ name = "w1", change, ...acceptance }: AcceptOptions = {}): HostScript {
    const config = configWith(change);
    const host = config.hosts.find((item) => item.name === name);
    assert.ok(host, name);
    return renderAccept(host, config, { founding: FOUNDING, ...acceptance });
}

export function acceptText(options: AcceptOptions = {}): string {
    return renderHostScript(acceptScript(options));
}

export function accept(host: BashHost, options: AcceptOptions = {}): Finished {
    return host.run(acceptText(options));
}

/** All files on a host, except the tests' own. */
export function contents(host: BashHost): Readonly<Record<string, string>> {
    return Object.fromEntries([...host.tree()].filter(([path]) => path !== "/calls").sort());
}

/** Asserts a refusal with exactly these findings, and that the host is unchanged. */
export function assertRefused(host: BashHost, blockers: readonly RegExp[], options: AcceptOptions = {}): void {
    const before = contents(host);
    const { code, stdout, stderr } = accept(host, options);
    const findings = stderr.split("\n").filter((line) => line.startsWith("  - "));
    assert.equal(code, 1, stderr);
    assert.equal(stdout, "");
    for (const finding of blockers)
        assert.ok(
            findings.some((line) => finding.test(line)),
            `${finding}: ${stderr}`,
        );
    assert.equal(findings.length, blockers.length, stderr);
    assert.deepEqual(contents(host), before);
}
