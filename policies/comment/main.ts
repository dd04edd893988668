import { existsSync, readFileSync } from "node:fs";
import { RULES } from "../rules/rules";
import { findingsComment } from "./findingsComment";

/** Prints the comment for a pull request; the argument is the file that `pulumi preview --event-log` wrote. */
const [, , eventLog] = process.argv;
if (eventLog === undefined) {
    process.stderr.write("no event log given; pass the file that pulumi preview --event-log FILE wrote\n");
    process.exit(2);
}
// pulumi writes no log if it fails early, and the comment of an earlier run must still be replaced.
const isWritten = existsSync(eventLog);
if (!isWritten) process.stderr.write(`${eventLog} does not exist: the preview did not start, or wrote another file\n`);
process.stdout.write(findingsComment(isWritten ? readFileSync(eventLog, "utf8") : "", RULES));
