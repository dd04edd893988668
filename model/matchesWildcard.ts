/** Whether a text matches a pattern, in which `*` stands for any characters and `?` for one. */
export function matchesWildcard(text: string, pattern: string): boolean {
    if (!/[*?]/.test(pattern)) return pattern === text;
    const source = pattern
        .replace(/[^*?]+/g, RegExp.escape)
        .replaceAll("?", ".")
        .replace(/\*+/g, ".*");
    return new RegExp(`^${source}$`).test(text);
}
