import type { ChildProcess } from "node:child_process";

/** Kills a process and waits for it. Returns immediately if it has already exited. */
export async function killAndWait(child: ChildProcess | undefined): Promise<void> {
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const exited = new Promise((resolve) => child.once("exit", resolve));
    child.kill("SIGKILL");
    await exited;
}
