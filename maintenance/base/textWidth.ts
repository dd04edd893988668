/** Two columns each. Some halfwidth letters are among them: a line may end up shorter than it could be, never longer. */
const WIDE =
    /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Emoji_Presentation}\u3000-\u303e\uff01-\uff60\uffe0-\uffe6]/u;
/** Marks above or below the letter before, and what joins letters. */
const WITHOUT_WIDTH = /[\p{Mark}\p{Format}]/u;
const CONTROL = /(?!\n)\p{Control}/gu;

/** Columns that a printable text takes on a terminal, at most. */
export function textWidth(text: string): number {
    return [...text].reduce((sum, letter) => sum + letterWidth(letter), 0);
}

/** The text, or its beginning and dots, in no more than so many columns. */
export function cutTo(text: string, columns: number): string {
    if (textWidth(text) <= columns) return text;
    const dots = ".".repeat(Math.max(0, Math.min(3, columns)));
    let room = columns - dots.length;
    let kept = "";
    for (const letter of text) {
        room -= letterWidth(letter);
        if (room < 0) break;
        kept += letter;
    }
    return kept + dots;
}

/** Without what would move the cursor or change colours: errors quote what others have written. Lines stay lines. */
export function printable(text: string): string {
    return text.replace(CONTROL, " ");
}

function letterWidth(letter: string): number {
    if (WITHOUT_WIDTH.test(letter)) return 0;
    return WIDE.test(letter) ? 2 : 1;
}
