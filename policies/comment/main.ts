import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { RULES } from "../rules/rules";
import { findingsComment } from "./findingsComment";

/** Pulumi writes no log if it fails early, and the comment of an earlier run must still be replaced. */
function eventLog(file: string): string {
    if (existsSync(file)) return readFileSync(file, "utf8");
    process.stderr.write(`${file} does not exist: the preview did not start, or wrote another file\n`);
    return "";
}

// Prints the comment for a pull request. Each argument is a file of `pulumi preview --event-log`, named after its stack.
const files = process.argv.slice(2);
if (files.length === 0) {
    process.stderr.write("no event log given; pass the files that pulumi preview --event-log FILE wrote\n");
    process.exit(2);
}
const logs = new Map(files.map((file) => [path.parse(file).name, eventLog(file)]));
process.stdout.write(findingsComment(logs, RULES));
