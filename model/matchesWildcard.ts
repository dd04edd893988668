/** Whether a text matches a pattern, in which `*` stands for any characters and `?` for one. */
export function matchesWildcard(text: string, pattern: string): boolean {
    if (!/[*?]/.test(pattern)) return pattern === text;
    return new RegExp(`^${wildcardSource(pattern)}$`).test(text);
}

/** Such a pattern as the source of a regular expression. */
export function wildcardSource(pattern: string): string {
    return pattern
        .replace(/[^*?]+/g, RegExp.escape)
        .replaceAll("?", ".")
        .replace(/\*+/g, ".*");
}
