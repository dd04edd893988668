/** Patterns for the values that differ in every creation of a cluster. */
const NEW_EACH_TIME: readonly (readonly [RegExp, string])[] = [
    [/-----BEGIN [A-Z ]+-----[^-]+-----END [A-Z ]+-----(\\n|\n)?/g, "(PEM)"],
    [/[A-Za-z0-9+/]{80,}={0,2}/g, "(base64)"],
    // Unique to each creation, so that members of an earlier cluster cannot join (TRAPS 5).
    [/--initial-cluster-token=\S+/g, "(etcd's token)"],
    // In the inventory, which is JSON in a file and in a ConfigMap.
    [/\b(caHash|foundingId)\\?": \\?"[\w:]+/g, "($1)"],
    // Nodes get their pod subnets in the order in which they register.
    [/\b10\.244\.\d+\.\d+/g, "(pod network)"],
];

/** Replaces the values that differ in every creation with placeholders. */
export function withoutNew(text: string): string {
    return NEW_EACH_TIME.reduce((rest, [pattern, stands]) => rest.replace(pattern, stands), text);
}

/** JSON with sorted keys, so that equal values give equal text. */
export function canonicalJson(value: unknown): string {
    return JSON.stringify(value, (_, item: unknown) => {
        if (item === null || typeof item !== "object" || Array.isArray(item)) return item;
        return Object.fromEntries(Object.entries(item).sort(([a], [b]) => (a < b ? -1 : 1)));
    });
}

/** The differences between two lists of lines: `-` for removed lines, `+` for added ones. */
export function difference(before: readonly string[], after: readonly string[]): string[] {
    const [old, now] = [new Set(before), new Set(after)];
    const gone = before.filter((line) => !now.has(line)).map((line) => `- ${line}`);
    return [...gone, ...after.filter((line) => !old.has(line)).map((line) => `+ ${line}`)];
}
