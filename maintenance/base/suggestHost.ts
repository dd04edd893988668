/** Suggests the names that differ from a typed one only in case, or by a domain. Undefined if there is none. */
export function suggestHost(typed: string, names: readonly string[]): string | undefined {
    const startsWith = (long: string, short: string) => `${long}.`.toLowerCase().startsWith(`${short}.`.toLowerCase());
    const alike = names.filter((name) => startsWith(name, typed) || startsWith(typed, name));
    return alike.length === 0 ? undefined : `did you mean ${alike.join(" or ")}?`;
}

/** What to write instead of an unknown host name. @param others names that are suggested, but not listed */
export function unknownHostAdvice(typed: string, names: readonly string[], others: readonly string[] = []): string {
    return suggestHost(typed, [...names, ...others]) ?? `write one of ${names.join(", ")}`;
}
