import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import path from "node:path";
import { labCgroup, machineCgroups } from "../../lab/hosts/cgroups";
import type { HostsLab } from "./hostsLab";

/** The command lines of processes that use files in this state directory, except this test run. */
export function labProcesses(state: string): string[] {
    return readdirSync("/proc")
        .filter((entry) => /^\d+$/.test(entry))
        .map((pid) => read(`/proc/${pid}/cmdline`).replaceAll("\0", " "))
        .filter((commandLine) => commandLine.includes(`${state}/hosts/`));
}

/** Asserts that after `down`, no process, mount, control group, network interface or file of the lab exists. */
export async function assertNothingLeft(hosts: HostsLab): Promise<void> {
    assert.deepEqual(labProcesses(hosts.state), []);
    assert.ok(!read("/proc/self/mountinfo").includes(hosts.state));
    for (const hierarchy of machineCgroups().hierarchies) {
        assert.ok(!readdirSync(hierarchy).some((name) => name.startsWith(labCgroup(hosts.state))), hierarchy);
    }
    const links = await hosts.inNamespace(["ip", "-brief", "link"]);
    assert.deepEqual(
        links.stdout
            .trim()
            .split("\n")
            .map((line) => line.split(" ")[0]),
        ["lo"],
    );
    assert.ok(!readdirSync(path.dirname(hosts.state)).includes("state"));
}

function read(file: string): string {
    try {
        return readFileSync(file, "utf8");
    } catch {
        return "";
    }
}
