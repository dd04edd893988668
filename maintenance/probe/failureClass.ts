/**
 * Why a request failed. `cut`: the response was truncated. `status`: it had an unexpected HTTP status. `unseen`: a watch
 * did not deliver an event. `lost`: an acknowledged write is missing. `names`: a DNS lookup failed.
 */
export const FAILURE_CLASSES = [
    "refused",
    "reset",
    "timeout",
    "unreachable",
    "cut",
    "tls",
    "protocol",
    "status",
    "unseen",
    "lost",
    "names",
    "local",
    "other",
] as const;
export type FailureClass = (typeof FAILURE_CLASSES)[number];

/** Failures of the prober's own machine, which say nothing about the cluster: DNS, and file or port limits. */
export const LOCAL_FAILURES: readonly FailureClass[] = ["names", "local"];

/** The error codes of Node.js and OpenSSL for each class. The first match applies. */
const CODES: readonly (readonly [RegExp, FailureClass])[] = [
    [/^ECONNREFUSED$/, "refused"],
    [/^(ECONNRESET|EPIPE|ECONNABORTED)$/, "reset"],
    [/^ETIMEDOUT$/, "timeout"],
    [/^(EHOSTUNREACH|ENETUNREACH|EHOSTDOWN|ENETDOWN)$/, "unreachable"],
    [/^(ENOTFOUND|EAI_)/, "names"],
    [/^(EMFILE|ENFILE|ENOBUFS|ENOMEM|EADDRNOTAVAIL|EADDRINUSE)$/, "local"],
    [/^(HPE_|ERR_HTTP2_)/, "protocol"],
    [/^(ERR_TLS|ERR_SSL|EPROTO|CERT_|UNABLE_TO_|SELF_SIGNED|DEPTH_ZERO)/, "tls"],
];

/** Class of an error that a socket or the HTTP client raised. */
export function failureClass(error: unknown): FailureClass {
    const code = String((error as { code?: unknown } | null)?.code ?? "");
    return CODES.find(([pattern]) => pattern.test(code))?.[1] ?? "other";
}
