const CONTROL = /(?!\n)\p{Control}/gu;

/**
 * Replaces control characters other than newlines with spaces, so that quoted external text cannot move the cursor or
 * change colours.
 */
export function printable(text: string): string {
    return text.replace(CONTROL, " ");
}

/** External text on one line, which can neither move the cursor, nor start a line of its own, nor reverse what follows. */
export function oneLine(text: string): string {
    return printable(text).replace(/[\s\p{Bidi_Control}]+/gu, " ");
}
