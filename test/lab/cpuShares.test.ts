import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { constants, setPriority, tmpdir } from "node:os";
import path from "node:path";
import { labCgroup, machineCgroups } from "../../lab/hosts/cgroups";
import { ownCgroup, removeCpuShares, takeCpuShare } from "../../lab/hosts/cpuShares";
import { until } from "../../lab/wait";
import { killAndWait } from "../contract/steps/killAndWait";
import { skipWithoutRoot } from "../contract/steps/startedForEachTest";

describe("the CPU shares of a lab's clients", () => {
    const state = `/cpu-shares-${process.pid}`;
    const prefix = labCgroup(state);
    const cgroupOf = (pid?: number) => ownCgroup(readFileSync(`/proc/${pid}/cgroup`, "utf8"), machineCgroups().version);
    const groups = () =>
        machineCgroups().hierarchies.flatMap((hierarchy) =>
            readdirSync(hierarchy)
                .filter((name) => name.startsWith(prefix))
                .map((name) => path.join(hierarchy, name)),
        );
    const children: ChildProcess[] = [];
    const startChild = () => children[children.push(spawn("sleep", ["600"], { detached: true })) - 1].pid;
    let origin: string;
    let release: () => void;

    before(function () {
        skipWithoutRoot(this);
        origin = cgroupOf(process.pid);
    });
    afterEach(async () => {
        await Promise.all(children.splice(0).map(killAndWait));
        release();
    });

    it("are larger for a child that raises its priority", async () => {
        release = takeCpuShare(state);
        const [ordinary, prober] = [startChild(), startChild()];
        setPriority(prober, constants.priority.PRIORITY_HIGH);
        await until({
            what: "the prober to be moved",
            deadlineMs: 60_000,
            observe: () => cgroupOf(prober),
            satisfied: (group) => group === `/${prefix}-probers`,
            describe: (group) => group,
        });
        assert.deepEqual([process.pid, ordinary].map(cgroupOf), [`/${prefix}-clients`, `/${prefix}-clients`]);
        const [file, unit] = machineCgroups().version === 1 ? ["cpu.shares", 1024] : ["cpu.weight", 100];
        assert.deepEqual(
            groups()
                .sort()
                .map((group) => Number(readFileSync(path.join(group, file), "utf8")) / unit),
            [2, 23],
        );
    });

    it("are gone once released", () => {
        release = takeCpuShare(state);
        release();
        assert.deepEqual([cgroupOf(process.pid), groups()], [origin, []]);
    });

    it("are removed with the lab, and their processes keep running", () => {
        release = takeCpuShare(state);
        const child = startChild();
        removeCpuShares(machineCgroups(), state);
        assert.deepEqual([cgroupOf(child), groups()], ["/", []]);
    });

    it("change nothing without the cpu controller", () => {
        const hierarchy = mkdtempSync(path.join(tmpdir(), "quorate-cgroup-"));
        try {
            for (const version of [1, 2] as const) {
                release = takeCpuShare(state, { version, hierarchies: [hierarchy] });
                assert.deepEqual([cgroupOf(process.pid), readdirSync(hierarchy)], [origin, []]);
            }
        } finally {
            rmSync(hierarchy, { recursive: true });
        }
    });
});
