import { type FileHandle, open } from "node:fs/promises";
import { coalesced } from "../base/coalesced";
import { errorLine } from "../base/errors";
import type { Sample } from "./sample";

/** Writes samples to a file as they come. */
export interface SampleLog {
    add(sample: Sample): void;
    /** Resolves when everything is written, or with the reason why not. The file then has the first samples, in whole lines. */
    close(): Promise<string | undefined>;
}

/** Lines are flushed once a second, because a write for each sample would cost more than the request. */
const FLUSH_EVERY = 1000;

/** @param path the NDJSON file to create or replace; undefined to write nothing */
export function openSampleLog(path: string | undefined): SampleLog {
    if (path === undefined) return { add: () => undefined, close: () => Promise.resolve(undefined) };
    const pending: Sample[] = [];
    let file: FileHandle | undefined;
    let size = 0;
    let failure: string | undefined;
    const flush = coalesced(async () => {
        const added = pending.splice(0);
        if (failure !== undefined) return;
        const lines = added.map((sample) => `${JSON.stringify(sample)}\n`).join("");
        try {
            file ??= await open(path, "w");
            await file.writeFile(lines);
            size += Buffer.byteLength(lines);
        } catch (error) {
            failure = errorLine(error);
            await file?.truncate(size).catch(() => undefined);
        }
    });
    const timer = setInterval(() => void flush(), FLUSH_EVERY);
    return {
        add: (sample) => void pending.push(sample),
        async close() {
            clearInterval(timer);
            await flush();
            await file?.close().catch((error: unknown) => (failure ??= errorLine(error)));
            return failure;
        },
    };
}
