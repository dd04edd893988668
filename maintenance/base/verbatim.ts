/** Has no width, so it is invisible also in a file that gets it. */
const WORD_JOINER = "\u2060";

/** Marks the commands in a user's or an application's text, so that printing it adds no options to them. */
export function verbatim(text: string): string {
    return text.replace(/`(?=(?:kubectl|quorate|pulumi) )/g, `\`${WORD_JOINER}`);
}

/** Reverses {@link verbatim}. */
export function unmarked(text: string): string {
    return text.replaceAll(`\`${WORD_JOINER}`, "`");
}
