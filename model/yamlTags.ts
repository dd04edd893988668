import { isNode, LineCounter, parseDocument, visit } from "yaml";
import type { ConfigError } from "./configError";

const STANDARD_TAG = /^tag:yaml\.org,2002:(str|int|float|bool|null|binary|timestamp|merge)$/;

/**
 * Finds unquoted values that start with `!`. YAML takes their first word for a tag and drops it, which can turn a CEL expression or a
 * shell command into its opposite. The problems never quote the text.
 * @param keys the path of the part to check
 */
export function droppedTagProblems(text: string, keys: readonly string[] = []): ConfigError["problems"] {
    const lineCounter = new LineCounter();
    const part = parseDocument(text, { lineCounter, logLevel: "error" }).getIn(keys, true);
    const lines: number[] = [];
    visit(isNode(part) ? part : null, {
        Scalar(_, { tag, type, range }) {
            if (type === "PLAIN" && tag !== undefined && !STANDARD_TAG.test(tag))
                lines.push(lineCounter.linePos(range?.[0] ?? 0).line);
        },
    });
    const message = "has a value that starts with `!`, which YAML takes for a tag and drops; put the value in quotes";
    return lines.map((line) => ({ path: `line ${line}`, message }));
}
