import { RefusedError } from "./refusedError";

/**
 * A host's pods cannot be evicted. The changes to that host are rolled back, and the run's policy decides what follows.
 */
export class BlockedError extends RefusedError {
    override readonly name = "BlockedError";
}
