/**
 * Characters that take two columns. This includes some halfwidth letters, so a line may be cut too short, but never too
 * long.
 */
const WIDE =
    /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Emoji_Presentation}\u3000-\u303e\uff01-\uff60\uffe0-\uffe6]/u;
/** Combining marks and joiners, which take no column. */
const WITHOUT_WIDTH = /[\p{Mark}\p{Format}]/u;
const CONTROL = /(?!\n)\p{Control}/gu;

/** An upper bound on the terminal columns that a printable text takes. */
export function textWidth(text: string): number {
    return [...text].reduce((sum, letter) => sum + letterWidth(letter), 0);
}

/** Truncates a text to at most `columns` columns, with dots at the end if it was cut. */
export function cutTo(text: string, columns: number): string {
    if (textWidth(text) <= columns) return text;
    const dots = ".".repeat(Math.max(0, Math.min(3, columns)));
    let remaining = columns - dots.length;
    let kept = "";
    for (const letter of text) {
        remaining -= letterWidth(letter);
        if (remaining < 0) break;
        kept += letter;
    }
    return kept + dots;
}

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

function letterWidth(letter: string): number {
    if (WITHOUT_WIDTH.test(letter)) return 0;
    return WIDE.test(letter) ? 2 : 1;
}
