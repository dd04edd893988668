/** A precondition failed, and nothing was changed. Exit code 4. */
export class RefusedError extends Error {
    /**
     * @param subject what was refused, for example `leave cp2`
     * @param seen the reasons, each as a clause
     * @param next what to do now
     * @param format `list` gives each of several reasons its own line
     */
    constructor(
        readonly subject: string,
        readonly seen: readonly string[],
        readonly next: string,
        format: "line" | "list" = "line",
    ) {
        super(
            format === "list" && seen.length > 1
                ? `${subject} refused:\n  ${seen.join("\n  ")}\n${next}`
                : `${subject} refused: ${seen.join("; ")}; ${next}`,
        );
        this.name = "RefusedError";
    }
}
