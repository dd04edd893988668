/** Whether a value is a map of keys and values, and not a list. */
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
    return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** An object without its undefined values, which would replace a default when it is spread. */
export function defined<T extends object>(value: T | undefined): { [K in keyof T]?: Exclude<T[K], undefined> } {
    return Object.fromEntries(Object.entries(value ?? {}).filter(([, member]) => member !== undefined)) as object;
}
