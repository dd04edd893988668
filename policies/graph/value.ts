class Unknown {
    /** Makes the type nominal. */
    protected readonly until = "update";
}

/** A value that is unknown during the preview: an output of a resource that does not exist yet. */
export const UNKNOWN = new Unknown();

/** A property of a resource as rules read it: plain data, secrets unwrapped, unknown parts marked. */
export type Value = undefined | null | string | number | boolean | typeof UNKNOWN | readonly Value[] | Fields;

/** An object's properties by name. */
export interface Fields {
    readonly [key: string]: Value;
}

/** The value at a path of keys. Everything below an unknown value is unknown. */
export function at(value: Value, ...keys: readonly string[]): Value {
    let inner = value;
    for (const key of keys) {
        if (inner === UNKNOWN) return UNKNOWN;
        if (!isRecord(inner)) return undefined;
        inner = inner[key];
    }
    return inner;
}

/** Known not to be there. */
export function isAbsent(value: Value): value is undefined | null {
    return value === undefined || value === null;
}

/** A known object, not a list. */
export function isRecord(value: Value): value is Fields {
    return typeof value === "object" && value !== null && value !== UNKNOWN && !Array.isArray(value);
}

/** The value if it is a known string. */
export function text(value: Value): string | undefined {
    return typeof value === "string" ? value : undefined;
}

/** The value if it is a known number. @param fallback Kubernetes' default for an absent field */
export function count(value: Value, fallback?: number): number | undefined {
    if (isAbsent(value)) return fallback;
    return typeof value === "number" ? value : undefined;
}

/** A list's items, including unknown ones. Empty unless the value is a known list. */
export function items(value: Value): readonly Value[] {
    return Array.isArray(value) ? (value as readonly Value[]) : [];
}

/** An object's fields. Empty unless the value is a known object. */
export function fields(value: Value): readonly (readonly [key: string, value: Value])[] {
    return isRecord(value) ? Object.entries(value) : [];
}

/** Whether any part of the value is unknown. */
export function hasUnknown(value: Value): boolean {
    return value === UNKNOWN || (typeof value === "object" && value !== null && Object.values(value).some(hasUnknown));
}

/** Whether the value is this string, or is unknown. */
export function mayBe(value: Value, expected: string): boolean {
    return value === expected || value === UNKNOWN;
}

/** A list's items. An unknown list counts as one unknown item. */
export function possibleItems(list: Value): readonly Value[] {
    return list === UNKNOWN ? [UNKNOWN] : items(list);
}
