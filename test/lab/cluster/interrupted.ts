import assert from "node:assert/strict";
import { type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { until } from "../../../lab/wait";
import type { ClusterLab } from "../clusterLab";
import { memberNames } from "./changed";
import { healthy } from "./healthy";

/** When to interrupt `up`, by the step that has just started, and with which signal. */
interface Interruption {
    readonly during: string;
    readonly signal: NodeJS.Signals;
}

const INTERRUPTIONS: readonly Interruption[] = [
    { during: "cp1-runtime", signal: "SIGINT" },
    { during: "cp2-found", signal: "SIGKILL" },
    // The control planes have just formed a cluster, which has no objects yet.
    { during: "lab-control-plane-initialise", signal: "SIGKILL" },
    { during: "w2-joined", signal: "SIGINT" },
    { during: "lab-verify", signal: "SIGKILL" },
];

export function interruptedUpCases(lab: ClusterLab): void {
    for (const { during, signal } of INTERRUPTIONS) {
        it(`by ${signal} while ${during} runs, a second pulumi up converges`, async () => {
            await startOver(lab);
            await interruptAt(lab.startUp(), during, signal);
            await lab.pulumi("cancel", "--yes");
            const { status, stdout, stderr } = await lab.pulumi("up", "--yes", "--skip-preview");
            assert.equal(status, 0, stderr + stdout);
            assert.deepEqual(await memberNames(lab), ["cp1", "cp2", "cp3"]);
            await lab.saveOutputs();
            await healthy(lab);
        });
    }
}

/** Resets the lab to new hosts and an empty stack. */
export async function startOver(lab: ClusterLab): Promise<void> {
    await lab.pulumi("cancel", "--yes");
    const reset = await lab.lab("reset");
    assert.equal(reset.status, 0, reset.stderr);
    const emptied = await lab.pulumi("state", "delete", "--all", "--force", "--yes");
    assert.equal(emptied.status, 0, emptied.stderr);
}

async function interruptAt(up: ChildProcess, during: string, signal: NodeJS.Signals): Promise<void> {
    let output = "";
    up.stdout?.on("data", (data: Buffer) => (output += data.toString()));
    const exited = once(up, "exit");
    await until({
        what: `${during} to begin`,
        deadlineMs: 240_000,
        intervalMs: 20,
        observe: () => output,
        satisfied: (text) => text.includes(`command:remote:Command ${during} creating`),
        describe: (text) => text.slice(-500),
    });
    up.kill(signal);
    await exited;
}
