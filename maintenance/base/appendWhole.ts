import { closeSync, fstatSync, fsyncSync, ftruncateSync, openSync, writeFileSync } from "node:fs";

/**
 * Appends all of a text or none of it. A full disk takes a part, which would run into the next line that is appended.
 * @param file a descriptor that is open for appending
 * @param isDurable whether to flush the text to disk; some file systems report a full disk only then
 */
export function appendWhole(file: number, text: string, isDurable = false): void {
    const { size } = fstatSync(file);
    try {
        writeFileSync(file, text);
        if (isDurable) fsyncSync(file);
    } catch (error) {
        ftruncateSync(file, size);
        throw error;
    }
}

/** {@link appendWhole} for a path. @param mode of a new file */
export function appendWholeTo(path: string, text: string, mode?: number): void {
    const file = openSync(path, "a", mode);
    try {
        appendWhole(file, text);
    } finally {
        closeSync(file);
    }
}
