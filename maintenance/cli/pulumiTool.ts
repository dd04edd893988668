import type { Readable } from "node:stream";

/**
 * Whether `pulumi plugin run` started this process, by the variable that it sets (Pulumi 3.250,
 * pkg/cmd/pulumi/plugin/plugin_run.go). Removes the variable, so that child processes do not inherit it.
 */
export function startedByPulumi(environment: NodeJS.ProcessEnv): boolean {
    const started = environment["PULUMI_RPC_TARGET"] !== undefined;
    delete environment["PULUMI_RPC_TARGET"];
    return started;
}

/**
 * Calls back when Pulumi exits, which closes this process's standard input. That is the only sign of a Ctrl-C: Pulumi
 * forwards no signals, and runs its tools in their own process group.
 */
export function whenPulumiIsGone(gone: () => void, stdin: Readable): void {
    stdin.once("end", gone).resume();
}
