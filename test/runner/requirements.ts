import type { Context, Suite } from "mocha";
import { accessSync, constants } from "node:fs";
import path from "node:path";

/** Why a program, given by its name or absolute path, cannot be started; undefined if it can. */
export function missingProgram(program: string): string | undefined {
    const directories = (process.env["PATH"] ?? "").split(path.delimiter);
    const isInstalled = directories.some((directory) => isExecutable(path.resolve(directory, program)));
    return isInstalled ? undefined : `${program} is not installed`;
}

function isExecutable(file: string): boolean {
    try {
        accessSync(file, constants.X_OK);
        return true;
    } catch {
        return false;
    }
}

/** Skips the current test, or in `before` its suite, and adds the reason to the title. */
export function skip(context: Context, reason: string): never {
    const current = context.runnable();
    const skipped = "type" in current && current.type === "hook" ? (current.parent as Suite) : current;
    skipped.title += ` (${reason})`;
    return context.skip();
}

/** Skips the current test, or in `before` its suite, unless all these programs are installed. */
export function needs(context: Context, ...programs: readonly string[]): void {
    const reasons = programs.flatMap((program) => missingProgram(program) ?? []);
    if (reasons.length > 0) skip(context, reasons.join(", "));
}
