import type { BashHost, Finished } from "../bashHost";

/** Runs a script with the host's own /proc, /boot and kernel modules. */
export function runOnHost(host: BashHost, script: string): Finished {
    return host.run(script.replaceAll(/(?<![\w/])\/(?=proc\/|boot\/|lib\/modules\/)/g, host.at("/")));
}

/** Adds a process that maps these files. A `cgroup` without a colon is a path of cgroup v2. */
export function addProcess(host: BashHost, pid: number, cgroup: string, ...files: string[]): void {
    host.write(`/proc/${pid}/cgroup`, cgroup.includes(":") ? cgroup : `0::${cgroup}\n`);
    const maps = files.map((file) => `7f1c2a000000-7f1c2a05e000 r-xp 0001f000 00:2f 1835                 ${file}\n`);
    host.write(`/proc/${pid}/maps`, maps.join(""));
}

/** Writes dpkg's database, from each package's state. */
export function setPackages(host: BashHost, states: Readonly<Record<string, string>>): void {
    const entries = Object.entries(states).map(
        ([name, state]) =>
            `Package: ${name}\nStatus: install ok ${state}\nVersion: 1\nArchitecture: all\nMaintainer: test\nDescription: test\n`,
    );
    host.write("/var/lib/dpkg/status", entries.join("\n"));
}
