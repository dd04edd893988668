/**
 * The URL of a folder as Pulumi's backend, in the form that survives a `pulumi` that is killed. The state itself is always put in
 * place by a rename; but without `metadata=skip` each file has a sidecar, `.attrs`, which is emptied and then written, and a stack
 * whose sidecar is empty cannot be read (`setAttrs` in gocloud.dev/blob/fileblob 0.46).
 * @param folder absolute
 */
export function folderBackend(folder: string): string {
    return `file://${folder}?metadata=skip`;
}

/** What Pulumi says of a stack whose sidecar is empty. */
export const EMPTY_SIDECAR = /failed to load checkpoint: EOF/;

/** Mends that; run in the backend's folder. Pulumi needs nothing that a sidecar holds. */
export const REMOVE_EMPTY_SIDECARS = "find .pulumi -name '*.attrs' -empty -delete";
