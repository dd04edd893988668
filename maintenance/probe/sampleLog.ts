import { type FileHandle, open } from "node:fs/promises";
import { coalesced } from "../base/coalesced";
import { errorLine } from "../base/errorLine";
import type { Sample } from "./sample";

/** Keeps samples for the report and writes them to a file as they come. */
export interface SampleLog {
    readonly samples: readonly Sample[];
    add(sample: Sample): void;
    /** Resolves when everything is written, or with the reason why not. The file then has the first samples, in whole lines. */
    close(): Promise<string | undefined>;
}

/** Lines are flushed once a second, because a write for each sample would cost more than the request. */
const FLUSH_EVERY = 1000;

/**
 * A sample takes about 300 bytes of memory.
 * @param path the NDJSON file to create or replace; undefined to keep samples in memory only
 */
export function openSampleLog(path: string | undefined): SampleLog {
    const samples: Sample[] = [];
    if (path === undefined) {
        return { samples, add: (sample) => void samples.push(sample), close: () => Promise.resolve(undefined) };
    }
    let file: FileHandle | undefined;
    let [flushed, size] = [0, 0];
    let failure: string | undefined;
    const flush = coalesced(async () => {
        if (failure !== undefined) return;
        const added = samples.slice(flushed);
        const lines = added.map((sample) => `${JSON.stringify(sample)}\n`).join("");
        try {
            file ??= await open(path, "w");
            await file.writeFile(lines);
            [flushed, size] = [flushed + added.length, size + Buffer.byteLength(lines)];
        } catch (error) {
            failure = errorLine(error);
            await file?.truncate(size).catch(() => undefined);
        }
    });
    const timer = setInterval(() => void flush(), FLUSH_EVERY);
    return {
        samples,
        add: (sample) => void samples.push(sample),
        async close() {
            clearInterval(timer);
            await flush();
            await file?.close().catch((error: unknown) => (failure ??= errorLine(error)));
            return failure;
        },
    };
}
