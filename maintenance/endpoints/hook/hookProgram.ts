import { spawn } from "node:child_process";
import { accessSync, constants, statSync } from "node:fs";
import { Duration } from "../../../model/duration";
import type { InventoryBalancerHook } from "../../../model/inventory";
import { suspendSafeTimeout } from "../../base/suspendSafeTimeout";
import type { Server } from "./hookOutput";

/** Of the contract in docs/guide/own-balancer.md; raised when what it says changes its meaning. */
const CONTRACT_VERSION = "1";

/** What the program is told to do, and how long it may take. */
const LIMITS = {
    state: Duration.seconds(10),
    drain: Duration.seconds(60),
    ready: Duration.seconds(60),
} as const;

/** Characters of its output that are read; ten thousand servers take less. */
const LONGEST_OUTPUT = 1_000_000;

/** Calls the program for these servers. @returns what it prints @throws Error when it cannot be run, fails or takes too long */
export type CallHook = (verb: keyof typeof LIMITS, servers: readonly Server[]) => Promise<string>;

/**
 * The program itself, without a shell: it has the verb as an argument, and servers on standard input. No Ctrl-C reaches it, and
 * nothing that it has started outlives it, or this process unless that is killed.
 * @param limits for tests
 */
export function callHook({ program }: Pick<InventoryBalancerHook, "program">, limits = LIMITS): CallHook {
    return (verb, servers) =>
        new Promise((resolve, reject) => {
            const fail = (why: string) => reject(new Error(`${program} ${CONTRACT_VERSION} ${verb} ${why}`));
            const child = spawn(program, [CONTRACT_VERSION, verb], { detached: true });
            const said = { stdout: "", stderr: "" };
            for (const name of ["stdout", "stderr"] as const) {
                child[name].setEncoding("utf8").on("data", (text: string) => {
                    if (said[name].length < LONGEST_OUTPUT) said[name] += text;
                });
            }
            const end = () => endGroup(child.pid);
            const endTimeout = suspendSafeTimeout(() => {
                end();
                fail(`timed out after ${limits[verb]}`);
            }, limits[verb].milliseconds);
            process.once("exit", end);
            child.on("exit", () => {
                process.off("exit", end);
                end();
            });
            child.on("error", ({ message }) => {
                process.off("exit", end);
                endTimeout();
                fail(`cannot be run: ${message}`);
            });
            child.on("close", (code, signal) => {
                endTimeout();
                if (code === 0) return resolve(said.stdout);
                fail(`exited with ${signal ?? `exit status ${code}`}${lastWords(said.stderr)}; expected 0`);
            });
            // It need not read what it does not want to know.
            child.stdin.on("error", () => undefined);
            child.stdin.end(servers.map(asLine).join(""));
        });
}

function lastWords(stderr: string): string {
    const line = stderr.trim().split("\n").at(-1);
    return line ? ` (${line})` : "";
}

/** Why the program cannot be run on this machine; empty when it can. */
export function whyNotRunnable({ program }: Pick<InventoryBalancerHook, "program">): string {
    try {
        if (!statSync(program).isFile()) return "is not a file";
        accessSync(program, constants.X_OK);
        return "";
    } catch (error) {
        return (error as NodeJS.ErrnoException).code === "EACCES" ? "is not executable" : "is missing";
    }
}

function asLine({ backend, name, address, port }: Server): string {
    return `${backend} ${name} ${address} ${port}\n`;
}

/** The program leads a group of its own. */
function endGroup(pid: number | undefined): void {
    try {
        if (pid !== undefined) process.kill(-pid, "SIGKILL");
    } catch {
        // Nobody is left in it.
    }
}
