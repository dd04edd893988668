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

/**
 * Pulumi 3.250 re-encrypts up to 1,000 secrets for each checkpoint that has a new one, and caches every result until it exits. Each
 * step has a secret, so memory grows with the square of the hosts unless this variable is true.
 */
export const DISABLE_SECRET_CACHE = "PULUMI_DISABLE_SECRET_CACHE";

/** More hosts than this need it: `pulumi up` then takes over 1 GiB with the cache. */
export const HOSTS_WITH_SECRET_CACHE = 40;
