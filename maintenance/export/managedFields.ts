import { isDeepStrictEqual } from "node:util";
import { isRecord } from "../../model/records";
import { memberOf, type ApiObject, type FieldSet } from "./apiObject";

/** A field that another field manager has set to a different value. */
export interface FieldConflict {
    /** For example `.spec.replicas`. */
    readonly field: string;
    readonly manager: string;
}

/** The managers that own a field of the main resource. @param path keys from the object's root, without list elements */
export function managersOf(
    { metadata: { managedFields = [] } }: ApiObject,
    path: readonly string[],
): readonly string[] {
    const owns = (fields: unknown) => path.reduce((set, key) => memberOf(set, `f:${key}`), fields) !== undefined;
    return managedFields
        .filter(({ subresource = "", fieldsV1 }) => subresource === "" && owns(fieldsV1))
        .map(({ manager = "" }) => manager);
}

/** The members of a field set whose value differs between two versions of an object, plus those that are also in `kept`. Pure. */
export function changedFields(fields: FieldSet, before: unknown, after: unknown, kept?: FieldSet): FieldSet {
    const entries = Object.entries(fields).flatMap(([key, inner]): [string, FieldSet][] => {
        if (key === ".")
            return isMember(kept) || (before === undefined) !== (after === undefined) ? [[key, inner]] : [];
        const [old, current] = [select(before, key), select(after, key)];
        if (isLeaf(inner)) return isMember(kept?.[key]) || !isDeepStrictEqual(old, current) ? [[key, inner]] : [];
        const below = changedFields(inner, old, current, kept?.[key]);
        return isLeaf(below) ? [] : [[key, below]];
    });
    return Object.fromEntries(entries);
}

/** The conflicts that server-side apply would report for a change that is made with another kind of request. Pure. */
export function conflictsBetween(before: ApiObject, after: ApiObject): readonly FieldConflict[] {
    return (before.metadata.managedFields ?? []).flatMap(({ manager = "", fieldsV1 = {} }) =>
        pathsOf(changedFields(fieldsV1, before, after)).map((field) => ({ field, manager })),
    );
}

function pathsOf(fields: FieldSet): readonly string[] {
    return Object.entries(fields).flatMap(([key, inner]) => {
        if (key === ".") return [""];
        const step = key.startsWith("f:") ? `.${key.slice(2)}` : `[${key.slice(2)}]`;
        return isLeaf(inner) ? [step] : pathsOf(inner).map((rest) => step + rest);
    });
}

/** Follows one key of a field set: `f:` is a field, `k:` the list elements with these keys, `v:` the one with this value. */
function select(value: unknown, key: string): unknown {
    if (key.startsWith("f:")) return memberOf(value, key.slice(2));
    if (!Array.isArray(value)) return undefined;
    const wanted: unknown = JSON.parse(key.slice(2));
    const found = value.filter((item) =>
        key.startsWith("k:") && isRecord(wanted)
            ? Object.entries(wanted).every(([name, inner]) => memberOf(item, name) === inner)
            : isDeepStrictEqual(item, wanted),
    );
    // Elements with duplicate keys are owned together.
    return found.length > 1 ? found : found[0];
}

function isLeaf(fields: FieldSet): boolean {
    return Object.keys(fields).length === 0;
}

function isMember(fields: FieldSet | undefined): boolean {
    return fields !== undefined && ("." in fields || isLeaf(fields));
}
