const ADVICE = {
    absent: "Name only the components that the source has, or choose another source with --from.",
    unreachable: "Check the source's URL, the network, https_proxy and the CAs. `--from catalogue` needs no network.",
    busy: "Try again later, or choose another source with --from.",
    unexpected: "Check that the source is a mirror of the upstream files and images, and shows no login page.",
} as const;

/** A failed lookup whose message does not say what to do. Several components often fail for one cause. */
export class LookupError extends Error {
    /** A sentence. */
    readonly advice: string;

    constructor(
        message: string,
        readonly kind: keyof typeof ADVICE,
    ) {
        super(message);
        this.advice = ADVICE[kind];
    }
}
