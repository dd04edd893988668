import assert from "node:assert/strict";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { BackgroundProcess, HeldRun } from "./backgroundProcess";
import { healthy } from "./healthy";
import { blockingBudget, kubectlOk, removeIdle, startIdle } from "./pods";
import { journal } from "./runFolders";
import { bootIds, lockHolder, assertNoLeftovers, captureState, assertUnchanged } from "./traces";

/** Until its next boot, the host powers off instead of rebooting. */
export const POWER_OFF_INSTEAD =
    "mkdir -p /run/systemd/system && ln -sf /usr/lib/systemd/system/poweroff.target /run/systemd/system/reboot.target && systemctl daemon-reload";

export function stoppedRunCases(lab: ClusterLab): void {
    it("rolls a host back that is blocked by a PDB created after the plan (F54)", async () => {
        try {
            await startIdle(lab, [{ name: "held", node: "cp3" }]);
            const before = await captureState(lab);
            const { status, stderr } = await lab.quorate(...rebootWithLatePdb(lab), "--drain-timeout", "15s");
            assert.equal(status, 4, stderr);
            assert.match(stderr, /pod default\/held is blocked by PodDisruptionBudget default\/idle \(.*\); check the/);
            assert.deepEqual(undone(lab), ["cordon", "withdraw-ingress"]);
            await assertUnchanged(lab, before);
        } finally {
            await removeIdle(lab);
        }
    });

    it("rolls a host back whose pod does not terminate, but ignores a terminated pod with a finalizer (F54)", async () => {
        try {
            await startIdle(lab, [
                { name: "slow", node: "cp3", slow: true },
                { name: "ended", node: "cp3", finalizer: "quorate.test/kept" },
            ]);
            const before = await captureState(lab);
            const args = ["--host", "cp3", "--no-probe", "--drain-timeout", "15s"];
            const run = new BackgroundProcess(lab.startQuorate("reboot", ...args));
            const phase = ["get", "pod", "ended", "-o", "jsonpath={.status.phase}"];
            await untilPrinted("the pod to end", 120_000, () => lab.kubectl(...phase), /Succeeded|Failed/);
            // kubelet is what terminates pods. Its node stays Ready for longer than the drain waits.
            await lab.on("cp3", "systemctl kill --signal=STOP kubelet");
            assert.equal(await run.ended, 4, run.output);
            assert.match(
                run.output,
                /timed out after 35s waiting for the evicted pods to leave cp3; last seen: pod default\/slow is terminating;/,
            );
            assert.deepEqual(undone(lab), ["cordon", "withdraw-ingress"]);
            await assertUnchanged(lab, before);
        } finally {
            await lab.on("cp3", "systemctl kill --signal=CONT kubelet");
            await removeIdle(lab);
        }
        // After a pause, kubelet briefly reports its container runtime as down.
        await healthy(lab);
    });

    it("changes nothing more when its lock was taken while it was paused (F48)", async () => {
        const before = await captureState(lab);
        const run = await HeldRun.start(lab, "w1");
        try {
            run.signal("SIGSTOP");
            const { status, stdout, stderr } = await lab.quorate("unlock", "--run", run.id);
            assert.equal(status, 0, stderr);
            assert.match(stdout, new RegExp(`the lock was taken from .* run ${run.id}`));
            const paused = await captureState(lab);
            run.releaseHook();
            run.signal("SIGCONT");
            assert.equal(await run.ended, 75, run.output);
            assert.match(run.output, /the lock was lost: nobody has it now; this run changes nothing more/);
            assert.deepEqual(await captureState(lab), paused);
        } finally {
            run.releaseHook();
            run.signal("SIGCONT");
        }
        const { status, stderr } = await lab.quorate("abort", "--no-probe");
        assert.equal(status, 0, stderr);
        await assertUnchanged(lab, before);
    });

    it("is aborted after a kill, which reverts its own changes and no others", async () => {
        try {
            await startIdle(lab, [{ name: "held", node: "cp3" }]);
            const before = await captureState(lab);
            const run = new BackgroundProcess(lab.startQuorate(...rebootWithLatePdb(lab)));
            await run.untilOutput(/pod default\/held is blocked by/);
            run.signal("SIGKILL");
            await run.ended;
            await kubectlOk(lab, "cordon", "w2");
            const left = await captureState(lab);
            assert.deepEqual(cordonedOf(left), ["cp3", "w2"]);
            assert.notDeepEqual(left.servers, before.servers);
            assert.notEqual(await lockHolder(lab), "");
            const { status, stderr } = await lab.quorate("abort", "--no-probe");
            assert.equal(status, 0, stderr);
            assert.match(stderr, /cp3 was rolled back/);
            assert.deepEqual(cordonedOf(await captureState(lab)), ["w2"]);
            await kubectlOk(lab, "uncordon", "w2");
            await assertUnchanged(lab, before);
        } finally {
            await removeIdle(lab);
        }
    });

    it("stops at a host that does not return, and resumes once an operator has started it (F52)", async () => {
        const before = await bootIds(lab);
        await lab.on("w1", POWER_OFF_INSTEAD);
        const args = ["--host", "w1", "w2", "--no-probe", "--boot-timeout", "45s"];
        const { status, stderr } = await lab.quorate("reboot", ...args);
        assert.equal(status, 1, stderr);
        assert.match(stderr, /w1 did not come back: no response with a new boot ID within 45s .*; check its console/);
        assert.match(stderr, /the run has stopped and keeps its lock: fix w1, then run `quorate resume --/);
        const others = [...before.keys()].filter((host) => host !== "w1");
        assert.deepEqual(await bootIds(lab, others), new Map([...before].filter(([host]) => host !== "w1")));
        const second = await lab.quorate("reboot", "--host", "w3", "--no-probe");
        assert.equal(second.status, 75, second.stderr);
        assert.match(second.stderr, /it is no longer running, .*: run `quorate resume --.*` or `quorate abort --/);
        assert.equal((await lab.lab("power", "w1", "on")).status, 0);
        const resumed = await lab.quorate("resume", "--no-probe");
        assert.equal(resumed.status, 0, resumed.stderr);
        const after = await bootIds(lab);
        const rebooted = [...before.keys()].filter((host) => before.get(host) !== after.get(host));
        assert.deepEqual(rebooted, ["w1", "w2"]);
        assert.equal(await lockHolder(lab), "");
        await assertNoLeftovers(lab);
    });
}

/** Reboots cp3, with a first hook that creates the PDB: after the plan, and before the drain. */
function rebootWithLatePdb(lab: ClusterLab): string[] {
    const hook = `kubectl apply -f ${blockingBudget(lab, 1)}`;
    return ["reboot", "--host", "cp3", "--no-probe", "--hook-before", hook];
}

/** The phases that the newest run has rolled back, in that order. */
function undone(lab: ClusterLab): string[] {
    const names = journal(lab).flatMap((entry) =>
        entry.kind === "phase" && entry.state === "undone" ? [entry.phase] : [],
    );
    return names.filter((name) => ["cordon", "withdraw-ingress"].includes(name));
}

function cordonedOf({ nodes }: Awaited<ReturnType<typeof captureState>>): string[] {
    return nodes.filter(({ cordoned }) => cordoned).map(({ node }) => node);
}
