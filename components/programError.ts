import * as pulumi from "@pulumi/pulumi";
import { ConfigError } from "../model/configError";

/**
 * Matches a stack frame whose file is directly in a package's or a scope's directory, such as the SDK's source-mapped
 * `node_modules/@pulumi/resource.ts`. Node.js loops on such a frame when it colours a stack (nodejs/node issue 64011),
 * and the SDK colours every error's stack, which hangs for 10 to 20 s.
 */
const ENDLESS_FRAME = /[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+$/;

/**
 * The error to throw from a Pulumi program, so that it prints without delay: a refusal with only its message, and
 * anything else with the stack frames of quorate's own code.
 */
export function programError(error: unknown): unknown {
    const shown = error instanceof ConfigError ? new pulumi.RunError(error.message) : error;
    if (pulumi.RunError.isInstance(shown)) delete shown.stack;
    else if (shown instanceof Error) shown.stack = shownFrames(shown.stack ?? "");
    return shown;
}

function shownFrames(stack: string): string {
    return stack
        .split("\n")
        .filter((line) => !ENDLESS_FRAME.test(line))
        .join("\n");
}
