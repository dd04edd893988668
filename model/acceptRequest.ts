/** The environment variable that has the settings of the preflight checks, as lines of shell. */
export const PREFLIGHT_VARIABLE = "QUORATE_PREFLIGHT";

/**
 * What `quorate/accept` reads on standard input. The `pulumi up` that writes it also runs it, so it has no format version. May hold
 * a private key.
 */
export interface AcceptRequest {
    readonly host: {
        readonly name: string;
        readonly address: string;
        readonly ssh: {
            readonly user: string;
            readonly port: number;
            readonly hostKey: string;
            readonly address?: string;
        };
    };
    /** Digest of the shared scripts that the steps refer to. */
    readonly scripts: string;
    readonly proxy?: { readonly host: string; readonly port: number; readonly user: string; readonly hostKey: string };
    /** If omitted, the SSH agent is used. */
    readonly privateKey?: string;
}
