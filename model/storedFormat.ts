import type { z } from "zod";
import { ConfigError, keyPath } from "./configError";

interface StoredFormat {
    /** Where the version is stored. Data without this field has the version of quorate 0.1.0. */
    readonly field: string;
    /** The newest version that this quorate reads. */
    readonly version: number;
    /** Advice for a newer version, if the default advice is not enough. */
    readonly next?: string;
}

const USE_NEWER = "a newer quorate wrote it; use that version or a later one";
const ANNOTATION = "quorate.dev/format-version";

/** Everything that one quorate stores and another one reads. docs/development/stored-formats.md has the rules for changing one. */
export const STORED_FORMATS = {
    inventory: { field: "schemaVersion", version: 1, next: "use the quorate that belongs to the stack" },
    clusterFile: { field: "formatVersion", version: 1 },
    leaveRequest: { field: "formatVersion", version: 1 },
    journal: { field: "formatVersion", version: 1 },
    lease: {
        field: ANNOTATION,
        version: 1,
        next: `${USE_NEWER}. To return to this version, finish or abort that run with the newer one, then delete the Lease`,
    },
    runStatus: { field: ANNOTATION, version: 1 },
    abortedRuns: { field: ANNOTATION, version: 1 },
    faultRecord: { field: ANNOTATION, version: 1 },
    unattended: { field: ANNOTATION, version: 1 },
    /**
     * Version 2 is written only while the record has a fenced host, whose taint an older `undrain` would not remove.
     */
    drainRecord: { field: ANNOTATION, version: 2 },
    powerRecord: { field: ANNOTATION, version: 1 },
    shutdownRecord: { field: "formatVersion", version: 1 },
    hostLock: { field: "formatVersion", version: 1 },
    /** The host scripts steps.sh, accept.sh and reset.sh check it, too. */
    ownerFile: { field: "format", version: 1 },
    /** A host's active, staged and previous release. The host script stage.sh checks it, too. */
    release: { field: "format", version: 1 },
    rotation: { field: "format", version: 1 },
    snapshot: { field: "format", version: 1 },
    snapshotStatus: { field: "format", version: 1 },
    export: { field: "formatVersion", version: 1 },
    probeReport: { field: "schemaVersion", version: 3 },
} as const satisfies Readonly<Record<string, StoredFormat>>;

type FormatName = keyof typeof STORED_FORMATS;

/** Stored data exists, but is newer or damaged. Code that tolerates unreachable hosts or missing data must not swallow this. */
export class StoredFormatError extends ConfigError {
    /** @param subject the file or object */
    constructor(subject: string, path: string, message: string) {
        super(subject, [{ path, message }]);
    }
}

/**
 * Why this quorate cannot read the version of a stored object; undefined if it can, or if there is no version.
 * @param stored the object that holds the version field, not yet validated
 */
export function versionProblem(format: FormatName, stored: unknown): string | undefined {
    const { field, version, next = USE_NEWER }: StoredFormat = STORED_FORMATS[format];
    const found = (stored as Readonly<Record<string, unknown>> | null | undefined)?.[field];
    if (found === undefined) return undefined;
    const text = typeof found === "string" && /^\d+$/.test(found) ? found : JSON.stringify(found);
    if (/^[1-9]\d*$/.test(text) && Number(text) <= version) return undefined;
    return `is ${text.slice(0, 40)}; this quorate reads ${version}: ${next}`;
}

/**
 * Call this before validating anything else: a newer version may have any other shape.
 * @param subject the file or object, for the message
 * @throws StoredFormatError for an unknown version
 */
export function refuseNewerFormat(format: FormatName, stored: unknown, subject: string): void {
    const problem = versionProblem(format, stored);
    if (problem !== undefined) throw new StoredFormatError(subject, STORED_FORMATS[format].field, problem);
}

/** Checks the version of stored data, and then its shape. @throws ConfigError with every problem at once */
export function parseStored<T>(format: FormatName, schema: z.ZodType<T>, stored: unknown, subject: string): T {
    refuseNewerFormat(format, stored, subject);
    const parsed = schema.safeParse(stored);
    if (parsed.success) return parsed.data;
    const problems = parsed.error.issues.map(({ path, message }) => ({ path: keyPath(path) || "(whole)", message }));
    throw new ConfigError(subject, problems);
}
