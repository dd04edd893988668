import type { Io, Output } from "../../base/io";
import { unmarked } from "../../base/verbatim";
import type { DataFormat } from "../../report/dataText";
import type { ClusterNaming } from "./clusterNaming";

/** Fields of machine-readable output that quote users, applications and files. */
const QUOTES = ["changes", "evidence", "log", "reason"];
const HAS_COMMAND = /`\u2060?(kubectl|quorate|pulumi)\s/;

/** An Io whose messages name the cluster in each command. */
export function withClusterNamed(io: Io, naming: ClusterNaming): Io {
    const { ask } = io;
    const forStdout = (text: string) => {
        const data = naming.options.json ? "json" : naming.options.format;
        if (naming.printsFile || !HAS_COMMAND.test(text)) return text;
        if (data === undefined) return naming.apply(text);
        return data === "json" || data === "yaml" ? namedData(text, data, naming) : text;
    };
    return {
        ...io,
        stdout: rewritten(io.stdout, forStdout),
        stderr: rewritten(io.stderr, (text) => naming.apply(text)),
        ...(ask && { ask: (question: string) => ask(naming.apply(question)) }),
    };
}

function rewritten(output: Output, rewrite: (text: string) => string): Output {
    const write = (text: string) => output.write(rewrite(text));
    return new Proxy(output, { get: (target, key) => (key === "write" ? write : Reflect.get(target, key)) });
}

/** Rewrites the values, so that the format quotes what is added. @param text one result of `dataText` or `dataLine` */
function namedData(text: string, format: DataFormat, naming: ClusterNaming): string {
    const { dataLine, dataText } = require("../../report/dataText") as typeof import("../../report/dataText");
    const { parse } = require("yaml") as typeof import("yaml");
    const named = (value: unknown, isQuote = false): unknown => {
        if (typeof value === "string") return isQuote ? unmarked(value) : naming.apply(value);
        if (typeof value !== "object" || value === null) return value;
        if (Array.isArray(value)) return value.map((each) => named(each, isQuote));
        return Object.fromEntries(
            Object.entries(value).map(([key, each]) => [key, named(each, isQuote || QUOTES.includes(key))]),
        );
    };
    const line = /^(?:- )?(\{[^\n]*\})\n$/.exec(text)?.[1];
    try {
        if (line !== undefined) return dataLine(named(JSON.parse(line)), format);
        return dataText(named(format === "json" ? JSON.parse(text) : parse(text)), format);
    } catch {
        // Not a whole document, and the command must not fail for it.
        return unmarked(text);
    }
}
