import { Duration } from "../../../../model/duration";
import type { InventoryBalancerHook } from "../../../../model/inventory";
import { errorLine } from "../../../base/errors";
import { runProgram } from "../../../base/localProgram";
import type { Server } from "./hookOutput";

/** The version of the contract in docs/reference/balancer-hook.md. Raise it when the contract's meaning changes. */
const CONTRACT_VERSION = "1";

/** The hook's commands, and the timeout of each. */
const LIMITS = {
    state: Duration.seconds(10),
    drain: Duration.seconds(60),
    ready: Duration.seconds(60),
} as const;

/** Calls the program for these servers. @returns what it prints @throws Error when it cannot be run, fails or takes too long */
export type CallHook = (verb: keyof typeof LIMITS, servers: readonly Server[]) => Promise<string>;

/**
 * Runs the program with the verb as an argument, and the servers on standard input.
 * @param limits for tests
 */
export function callHook({ program }: Pick<InventoryBalancerHook, "program">, limits = LIMITS): CallHook {
    return async (verb, servers) => {
        const fail = (why: string) => new Error(`${program} ${CONTRACT_VERSION} ${verb} ${why}`);
        const request = { input: servers.map(asLine).join(""), timeout: limits[verb] };
        const result = await runProgram(program, [CONTRACT_VERSION, verb], request).catch((error: unknown) => {
            throw fail(errorLine(error));
        });
        if (result.code === 0) return result.stdout;
        throw fail(`exited with ${result.exit}${lastWords(result.stderr)}; expected 0`);
    };
}

function lastWords(stderr: string): string {
    const line = stderr.trim().split("\n").at(-1);
    return line ? ` (${line})` : "";
}

function asLine({ backend, name, address, port }: Server): string {
    return `${backend} ${name} ${address} ${port}\n`;
}
