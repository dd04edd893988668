import type { LeavingHost } from "./leaveRequest";

/** The environment variable that has the settings of the preflight checks, as lines of shell. */
export const PREFLIGHT_VARIABLE = "QUORATE_PREFLIGHT";

/** The environment variable that lists the nodes whose hostname a new node must not have, as JSON, each like the request's `host`. */
export const COMPARED_VARIABLE = "QUORATE_COMPARED_NODES";

/**
 * What `quorate/accept` reads on standard input. The `pulumi up` that writes it also runs it, so it has no format version. May hold
 * a private key.
 */
export interface AcceptRequest {
    readonly host: Omit<LeavingHost, "role">;
    /** Digest of the shared scripts that the steps refer to. */
    readonly scripts: string;
    readonly proxy?: { readonly host: string; readonly port: number; readonly user: string; readonly hostKey: string };
    /** If omitted, the SSH agent is used. */
    readonly privateKey?: string;
}
