import assert from "node:assert/strict";
import { BackgroundProcess } from "./backgroundProcess";
import type { ClusterLab } from "../clusterLab";

/** Runs an operator's command, which must succeed, and reports how long it took. */
export async function runRepair(lab: ClusterLab, ...args: readonly string[]): Promise<void> {
    const startedAt = Date.now();
    const { status, stdout, stderr } = await lab.quorate(...args, "--yes");
    assert.equal(status, 0, stderr + stdout);
    console.log(`      quorate ${args.join(" ")} took ${((Date.now() - startedAt) / 1000).toFixed(0)} s`);
}

/** Runs a command, and closes its terminal after the first output. @returns its exit status and complete output */
export async function runWithHangup(lab: ClusterLab, at: RegExp, ...args: readonly string[]) {
    const command = new BackgroundProcess(lab.startQuorate(...args, "--yes"));
    await command.untilOutput(at);
    command.signal("SIGHUP");
    return { status: await command.ended, output: command.output };
}
