import { RefusedError } from "./refusedError";

/** A gate has closed before the host left service. The host is scheduled again, like one that has not started. */
export class DeferredError extends RefusedError {
    override readonly name = "DeferredError";
}
