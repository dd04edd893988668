import stringWidth from "string-width";

/** Truncates a text to at most `columns` terminal columns, with dots at the end if it was cut. */
export function cutTo(text: string, columns: number): string {
    if (stringWidth(text) <= columns) return text;
    const dots = ".".repeat(Math.max(0, Math.min(3, columns)));
    let remaining = columns - dots.length;
    const letters = new Intl.Segmenter().segment(text);
    const cut = Iterator.from(letters).find(({ segment }) => (remaining -= stringWidth(segment)) < 0);
    return text.slice(0, cut?.index) + dots;
}
