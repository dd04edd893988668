/** An entry of managedFields, which make up a third of most objects. */
export interface ManagedFields {
    readonly manager: string;
    readonly operation: "Update";
    readonly apiVersion: string;
    readonly time: string;
    readonly fieldsType: "FieldsV1";
    readonly fieldsV1: object;
    readonly subresource?: "status";
}

/** The merge keys that identify the items of a list. The first one that an item has is used. */
const ITEM_KEYS = ["name", "type", "key", "uid", "ip", "containerPort"];

/** Builds the managedFields entry for a manager's part of an object. */
export function managedBy(manager: string, apiVersion: string, time: string, part: object): ManagedFields {
    const note = { manager, operation: "Update", apiVersion, time, fieldsType: "FieldsV1" } as const;
    const fieldsV1 = fieldsOf(part);
    return "status" in part ? { ...note, fieldsV1, subresource: "status" } : { ...note, fieldsV1 };
}

function fieldsOf(value: unknown): object {
    if (Array.isArray(value)) return Object.fromEntries([[".", {}], ...value.flatMap(itemOf)]);
    if (typeof value !== "object" || value === null) return {};
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [`f:${key}`, fieldsOf(inner)]));
}

function itemOf(item: unknown): [string, object][] {
    if (typeof item !== "object" || item === null) return [];
    const key = ITEM_KEYS.find((name) => name in item);
    if (key === undefined) return [];
    return [[`k:${JSON.stringify({ [key]: (item as Record<string, unknown>)[key] })}`, fieldsOf(item)]];
}
