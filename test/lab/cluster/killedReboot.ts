import assert from "node:assert/strict";
import { until } from "../../../lab/wait";
import type { ClusterLab } from "../clusterLab";
import { whileProbing, ROUTE } from "../probing";
import { journal, runs } from "./runFolders";
import { bootIds, HOSTS, assertNoLeftovers } from "./traces";

/**
 * The numbers of journal entries between kills, used in rotation. A run of 8 hosts writes about 260. A control plane
 * needs 22 to reach its reboot, and starts over after a kill, so one number must be higher for the run to progress.
 */
const ENTRIES = [29, 7, 17];
const RUN_MS = 15 * 60_000;

/** Reboots all hosts, and kills quorate at many points of the run. */
export function killedRebootCases(lab: ClusterLab): void {
    it("resumes after each of many kills, and leaves nothing behind (F46)", async () => {
        const before = await bootIds(lab);
        let kills = 0;
        await whileProbing(lab, "killed-driver", async () => {
            for (let finished = false; !finished;) {
                const args = kills === 0 ? ["reboot", ...ROUTE] : ["resume"];
                finished = await runOrKill(lab, args, ENTRIES[kills % ENTRIES.length] ?? 0);
                if (!finished) kills++;
            }
        });
        console.log(`      the driver was killed ${kills} times`);
        assert.ok(kills >= 10, `${kills} kills`);
        const after = await bootIds(lab);
        for (const host of HOSTS) assert.notEqual(after.get(host), before.get(host), host);
        await assertNoLeftovers(lab);
    });
}

/** Runs `quorate` until it succeeds, or kills it after this many journal entries. @returns whether it finished */
async function runOrKill(lab: ClusterLab, args: readonly string[], entries: number): Promise<boolean> {
    const entriesBefore = args[0] === "reboot" ? 0 : journal(lab).length;
    const runsBefore = runs(lab).length;
    const quorate = lab.startQuorate(...args, "--no-probe");
    let output = "";
    for (const stream of [quorate.stdout, quorate.stderr])
        stream?.on("data", (data: Buffer) => (output += String(data)));
    let code: number | null | undefined;
    quorate.once("close", (status) => (code = status));
    const isOwnRun = () => args[0] !== "reboot" || runs(lab).length > runsBefore;
    await until({
        what: `${args.join(" ")} to end or to write ${entries} entries`,
        deadlineMs: RUN_MS,
        intervalMs: 20,
        observe: () => ({ code, written: isOwnRun() ? journal(lab).length - entriesBefore : 0 }),
        satisfied: (seen) => seen.code !== undefined || seen.written >= entries,
        describe: (seen) => `${seen.written} entries; ${output.slice(-500)}`,
    });
    if (code !== undefined) {
        assert.equal(code, 0, output);
        return true;
    }
    quorate.kill("SIGKILL");
    await until({
        what: "the quorate process to exit",
        deadlineMs: 10_000,
        intervalMs: 20,
        observe: () => code,
        satisfied: (seen) => seen !== undefined,
        describe: () => "it runs",
    });
    // The run may have finished just before the kill, which leaves nothing to resume.
    return journal(lab).at(-1)?.kind === "end";
}
