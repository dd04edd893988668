/** A text with `***` for a URL's user and query, or for `USER:PASSWORD@`. The `@` of an image digest does not count. */
export function withoutCredentials(text: string): string {
    const scheme = /^\s*[a-z][a-z0-9+]*:\/\//i.exec(text)?.[0] ?? "";
    const rest = text.slice(scheme.length);
    const user = rest.slice(0, rest.replace(/@sha\d+:[^@]*$/, "").lastIndexOf("@") + 1);
    if (scheme === "") return user.includes(":") ? `***@${rest.slice(user.length)}` : text;
    // The `@` may be part of the query.
    if (user.includes("?")) return `${scheme}***`;
    return `${scheme}${user && "***@"}${rest.slice(user.length).replace(/\?.*/s, "?***")}`;
}

/** A function that removes the credentials of these values from a message that quotes them, verbatim or as JSON. */
export function redactor(values: readonly unknown[]): (message: string) => string {
    const escaped = (text: string): string => JSON.stringify(text).slice(1, -1);
    const secrets = [...new Set(values)]
        .filter((value) => typeof value === "string")
        .filter((value) => withoutCredentials(value) !== value)
        // One value may contain another.
        .sort((a, b) => b.length - a.length);
    return (message) =>
        secrets.reduce((text, value) => {
            const shown = withoutCredentials(value);
            return text.replaceAll(escaped(value), () => escaped(shown)).replaceAll(value, () => shown);
        }, message);
}
