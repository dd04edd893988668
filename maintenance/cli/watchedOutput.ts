import { fstatSync, writeFileSync } from "node:fs";
import type { Output } from "../base/io";

/** Standard output, and the first error that has lost some of it. */
export interface WatchedOutput {
    readonly output: Output;
    failure(): Error | undefined;
}

/** Watches a file or a device. A pipe or a terminal fails only when its reader has gone, as `head` does, which loses nothing. */
export function watchedOutput(stream: typeof process.stdout): WatchedOutput {
    let failure: Error | undefined;
    // Node.js takes a short write to a file for a complete one.
    const write = (text: string) => {
        try {
            writeFileSync(stream.fd, text);
        } catch (error) {
            failure ??= error as Error;
        }
    };
    const stats = fstatSync(stream.fd);
    const isFile = stats.isFile() || (stats.isCharacterDevice() && !stream.isTTY);
    return { output: isFile ? { write } : stream, failure: () => failure };
}
