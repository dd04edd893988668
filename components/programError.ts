import * as pulumi from "@pulumi/pulumi";
import { ConfigError } from "../model/configError";

/** The error to throw from a Pulumi program: a refusal has only its message, and anything else keeps its stack. */
export function programError(error: unknown): unknown {
    const shown = error instanceof ConfigError ? new pulumi.RunError(error.message) : error;
    if (pulumi.RunError.isInstance(shown)) delete shown.stack;
    return shown;
}
