/** The rest of each line that starts with this word. */
export function linesOf(output: string, word: string): string[] {
    return output.split("\n").flatMap((line) => (line.startsWith(`${word} `) ? [line.slice(word.length + 1)] : []));
}
