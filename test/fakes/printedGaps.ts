import assert from "node:assert/strict";
import type { GapEdit } from "../../maintenance/ports/gaps";

/** The printed advice for one availability gap. */
export interface PrintedGap {
    readonly id: string;
    readonly hosts: readonly string[];
    readonly edits: readonly GapEdit[];
    readonly install: string | undefined;
}

/** The gaps in the output of `quorate discover` or `quorate doctor`. */
export function printedGaps(output: string): PrintedGap[] {
    const blocks = output.matchAll(/^Gap (\S+)(?: on (.+))?\n((?: {2}.*\n?)+)/gm);
    return [...blocks].map(([, id = "", hosts, body = ""]) => ({
        id,
        hosts: hosts?.split(", ") ?? [],
        edits: [...body.matchAll(/^ {2}In (\S+?)(?:, below "(.*)"|, at the end)?:\n((?: {4}[-+].*\n)+)/gm)].map(
            ([, file = "", under, lines = ""]) => {
                const marked = (sign: string) =>
                    lines.split("\n").flatMap((line) => (line[4] === sign ? [line.slice(5)] : []));
                return { file, ...(under !== undefined && { under }), remove: marked("-"), add: marked("+") };
            },
        ),
        install: /^ {2}Install the package (\S+)\.$/m.exec(body)?.[1],
    }));
}

/** Applies the printed advice to a file's content, as an operator would. */
export function applyEdit(content: string, { under, remove, add }: GapEdit): string {
    const lines = content.trimEnd().split("\n");
    const normalize = (line: string) => line.trim().replace(/\s+/g, " ");
    const indexOf = (expected: string, from: number) => {
        const index = lines.findIndex((line, at) => at >= from && normalize(line) === normalize(expected));
        assert.notEqual(index, -1, `no line ${expected} in\n${content}`);
        return index;
    };
    const start = under === undefined ? 0 : indexOf(under, 0) + 1;
    for (const line of remove) lines.splice(indexOf(line, start), 1);
    lines.splice(under === undefined ? lines.length : start, 0, ...add);
    return `${lines.join("\n")}\n`;
}
