import type { Command } from "commander";

/**
 * Hints for kubectl habits: the error that they cause, what to type instead, and the option that the command must have
 * for the hint to apply.
 */
const HINTS: readonly (readonly [error: RegExp, hint: string, needs?: string])[] = [
    [
        /^error: unknown command 'cordon'/,
        "`quorate drain HOST` cordons and drains a host; to only cordon it, use kubectl",
    ],
    [/^error: unknown command 'uncordon'/, "`quorate undrain HOST` verifies a drained host, and uncordons it"],
    [
        /^error: unknown option '--dry-run=/,
        "write --dry-run without a value; it checks the real cluster, and changes nothing",
        "--dry-run",
    ],
    [/^error: unknown option '(-f\S*|--file(name)?(=\S*)?)'/, "name the cluster file with --cluster FILE", "--cluster"],
    [/^error: unknown option '-f'/, "to skip the confirmation, pass --yes", "--yes"],
];

/** commander's error, with what to type instead in place of its guess by spelling. */
export function withUsageHint(command: Command, error: string): string {
    const hints = HINTS.filter(
        ([pattern, , needs]) => pattern.test(error) && (!needs || command.options.some(({ long }) => long === needs)),
    ).map(([, hint]) => hint);
    const missing = command.options.find(({ flags }) => error.startsWith(`error: required option '${flags}'`));
    if (missing?.envVar !== undefined) hints.push(`pass it, or set ${missing.envVar}`);
    return hints.length === 0 ? error : `${error.split("\n")[0]}\n(${hints.join("; ")})\n`;
}
