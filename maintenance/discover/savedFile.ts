import { existsSync, statSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { parse } from "yaml";
import { type ClusterFileInput, clusterFileSchema, parseClusterFile } from "../../model/clusterFile";
import { parseConfig } from "../../model/parseConfig";
import { refuseNewerFormat } from "../../model/storedFormat";
import { parseClusterYaml, readClusterText } from "../adapters/readClusterFile";
import { isRecord } from "../../model/records";
import { editYaml, entryKey } from "../base/editYaml";
import { RefusedError } from "../base/errors";
import { refuseUnwritable, replaceFile } from "../base/replaceFile";
import { decodeText, encodeLike, readBytes } from "../base/textFile";
import { withDestinations } from "./previousFile";

/** The file of `quorate discover --save`. */
export interface SavedFile {
    /** What it holds; nothing if it is missing or empty. */
    readonly previous: Partial<ClusterFileInput>;
    /**
     * Writes it atomically, and returns what to report.
     * @throws RefusedError if it was edited since it was opened; ConfigError if commands would refuse the result
     */
    save(discovered: string): string;
}

const KIND = { source: "--save", maxMiB: 4 };

/** @throws ConfigError for a file that cannot be written, or that holds anything but a cluster file */
export function openSavedFile(path: string): SavedFile {
    refuseUnwritable(path, KIND.source);
    const subject = `${KIND.source} ${path}`;
    const read = (): Buffer => (existsSync(path) ? readBytes(path, KIND) : Buffer.alloc(0));
    const bytes = read();
    const text = decodeText(bytes, path, KIND);
    const isNew = text.trim() === "";
    const previous = isNew ? {} : parseClusterYaml(text, subject);
    refuseNewerFormat("clusterFile", previous, subject);
    parseConfig(clusterFileSchema.partial(), previous, subject);
    return {
        previous: withDestinations(previous),
        save(discovered) {
            if (!read().equals(bytes))
                throw new RefusedError("discover", [`${path} was edited during discovery`], "run the command again");
            if (isNew) {
                readClusterText(discovered, subject);
                replaceFile(path, discovered);
                return `wrote ${path}`;
            }
            const file: unknown = parse(discovered);
            const wanted = withWrittenDefaults(file, previous, parseClusterFile(file, subject));
            const edit = editYaml(text, wanted as object);
            if (edit.changes.length === 0) return `${path} is up to date`;
            readClusterText(edit.text, subject);
            replaceFile(`${path}.bak`, bytes, statSync(path).mode);
            replaceFile(path, encodeLike(bytes, edit.text));
            return [`updated ${path}; the previous version is ${path}.bak`, ...edit.changes].join("\n  ");
        },
    };
}

/** Adds entries to the key `disposable`, and returns what to report. @throws if the file cannot be read or written */
export function saveDisposable(path: string, entries: readonly string[]): string {
    const kind = { ...KIND, source: "--cluster" };
    const bytes = readBytes(path, kind);
    const text = decodeText(bytes, path, kind);
    const file: Partial<ClusterFileInput> = parseClusterYaml(text, path);
    const edit = editYaml(text, { ...file, disposable: [...new Set([...(file.disposable ?? []), ...entries])] });
    readClusterText(edit.text, path);
    replaceFile(path, encodeLike(bytes, edit.text));
    return `updated ${path}`;
}

/**
 * Keeps the default values that the operator has written out, although discovery omits defaults.
 * @param effective `found` with all defaults
 */
function withWrittenDefaults(found: unknown, written: unknown, effective: unknown): unknown {
    if (Array.isArray(found) && Array.isArray(written) && Array.isArray(effective)) {
        const entries = new Map(written.map((entry, index) => [entryKey(entry, index), entry]));
        return found.map((entry, at) => withWrittenDefaults(entry, entries.get(entryKey(entry, at)), effective[at]));
    }
    if (!isRecord(written) || !isRecord(effective))
        return found === undefined && isDeepStrictEqual(written, effective) ? written : found;
    const values = isRecord(found) ? found : {};
    const kept = Object.keys(written).map((key) => [
        key,
        withWrittenDefaults(values[key], written[key], effective[key]),
    ]);
    return kept.some(([, value]) => value !== undefined) ? { ...values, ...Object.fromEntries(kept) } : found;
}
