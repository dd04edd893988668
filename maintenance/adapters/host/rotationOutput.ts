import { z } from "zod";
import { refuseNewerFormat, StoredFormatError } from "../../../model/storedFormat";
import { ROTATION } from "../../../steps/keys/keyFunctions";
import { STAGES } from "../../../steps/rotation/rotationScripts";
import { type HostKeys, MILESTONES, type RotationProgress } from "../../ports/rotation";

const progressSchema = z.object({
    id: z.string().regex(/^[\w-]+$/),
    scope: z.enum(["all", "encryption"]),
    generation: z.coerce.number().int().optional(),
    newCaHash: z.string().optional(),
    applied: z.enum(STAGES).optional(),
    done: z.enum(MILESTONES).optional(),
});

/** The rest of each line that starts with this word. */
export function valuesOf(stdout: string, word: string): string[] {
    return stdout.split("\n").flatMap((line) => (line.startsWith(`${word} `) ? [line.slice(word.length + 1)] : []));
}

/** Parses the output of `SHOW_PROGRESS`. @throws StoredFormatError if the files are newer or damaged */
export function parseProgress(stdout: string, host: string): RotationProgress | undefined {
    const [format, id, scope, generation, newCaHash, applied, done] = [
        ...["format", "id", "scope", "generation", "new-ca", "applied", "done"],
    ].map((word) => valuesOf(stdout, word)[0]);
    if (format === undefined) return undefined;
    const subject = `${ROTATION.rotation} on ${host}`;
    refuseNewerFormat("rotation", { format }, subject);
    const { data } = progressSchema.safeParse({ id, scope, generation, newCaHash, applied, done });
    if (data !== undefined) return data;
    throw new StoredFormatError(subject, "(whole)", "is damaged; delete it, and `quorate rotate` copies it again");
}

/** Parses the output of `inspectScript`. @throws StoredFormatError */
export function parseHostKeys(stdout: string, host: string): HostKeys {
    return {
        progress: parseProgress(stdout, host),
        caHash: valuesOf(stdout, "ca")[0],
        identity: valuesOf(stdout, "identity")[0],
        intermediates: valuesOf(stdout, "intermediate"),
        problems: valuesOf(stdout, "problem"),
        old: valuesOf(stdout, "old"),
    };
}
