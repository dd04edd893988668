/**
 * The URL of a directory as a Pulumi backend, in a form that survives a killed `pulumi`. The state file itself is
 * always replaced by an atomic rename. But without `metadata=skip`, each file has an `.attrs` sidecar that is truncated
 * and then written, and a stack with an empty sidecar cannot be read (`setAttrs` in gocloud.dev/blob/fileblob 0.46).
 * @param folder an absolute path
 */
export function folderBackend(folder: string): string {
    return `file://${folder}?metadata=skip`;
}

/** Pulumi's error for a stack whose sidecar is empty. */
export const EMPTY_SIDECAR = /failed to load checkpoint: EOF/;

/** Fixes that error; run it in the backend's directory. Pulumi needs nothing that a sidecar holds. */
export const REMOVE_EMPTY_SIDECARS = "find .pulumi -name '*.attrs' -empty -delete";
