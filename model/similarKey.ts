const letters = (key: string): string => key.toLowerCase().replace(/[-_]|s$/g, "");

/** Whether two keys differ at most in case, separators and a plural `s`. */
export function isSimilarKey(one: string, other: string): boolean {
    return letters(one) === letters(other);
}
