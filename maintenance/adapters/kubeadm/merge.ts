import { isDeepStrictEqual } from "node:util";
import { imageParts } from "../../ports/kubeadm";

/** The keys that lead to a value: field names, flags, and the names of list items. */
export type Path = readonly string[];

/** A value that two documents disagree on; undefined where one lacks it. */
export interface Difference {
    readonly path: Path;
    readonly before: unknown;
    readonly after: unknown;
}

/** A value as parts that can be edited independently. */
interface Parts {
    readonly byKey: ReadonlyMap<string, unknown>;
    join(entries: readonly (readonly [string, unknown])[]): unknown;
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null;
const values: Parts["join"] = (entries) => entries.flatMap(([, value]) => value);

function partsOf(value: unknown, path: Path): Parts | undefined {
    const field = path.at(-1);
    if (field === "image" && typeof value === "string") {
        const { repository } = imageParts(value);
        const byKey = new Map(Object.entries({ repository, tag: value.slice(repository.length) }));
        return { byKey, join: (entries) => entries.map(([, part]) => part).join("") };
    }
    if (!isObject(value)) return undefined;
    if (!Array.isArray(value)) return { byKey: new Map(Object.entries(value)), join: Object.fromEntries };
    if (field === "command" || field === "args") return { byKey: byFlag(value), join: values };
    const names = value.map((item: unknown) => isObject(item) && (item["mountPath"] ?? item["name"]));
    if (!names.every((name) => typeof name === "string") || new Set(names).size < names.length) return undefined;
    return { byKey: new Map(names.map((name, index) => [name, value[index]])), join: values };
}

/** A flag may be repeated, and its value may be the next word. */
function byFlag(words: readonly unknown[]): Map<string, unknown[]> {
    const flags = new Map<string, unknown[]>();
    let name = "binary";
    for (const word of words) {
        name = /^(--[\w.-]+|-\w)(?==|$)/.exec(String(word))?.[0] ?? name;
        flags.set(name, [...(flags.get(name) ?? []), word]);
    }
    return flags;
}

/** Compares by flag, variable, volume and field. Their order does not count, and null is the same as no value. */
export function differences(before: unknown, after: unknown, path: Path = []): Difference[] {
    const [left, right] = [partsOf(before, path), partsOf(after, path)];
    if (left && right)
        return [...new Set([...left.byKey.keys(), ...right.byKey.keys()])].flatMap((key) =>
            differences(left.byKey.get(key) ?? undefined, right.byKey.get(key) ?? undefined, [...path, key]),
        );
    return isDeepStrictEqual(before ?? null, after ?? null) ? [] : [{ path, before, after }];
}

/** A three-way merge. `conflicts` are the values that `live` and `next` have both changed from `base`, in different ways. */
export function merge(
    base: unknown,
    live: unknown,
    next: unknown,
    path: Path = [],
): { merged: unknown; conflicts: Path[] } {
    const isSame = (left: unknown, right: unknown): boolean => differences(left, right, path).length === 0;
    if (isSame(base, next) || isSame(live, next)) return { merged: live, conflicts: [] };
    if (isSame(base, live)) return { merged: next, conflicts: [] };
    const [original, ours, theirs] = [base, live, next].map((value) => partsOf(value, path));
    if (!ours || !theirs) return { merged: live, conflicts: [path] };
    const results = [...new Set([...ours.byKey.keys(), ...theirs.byKey.keys()])].map((key) => ({
        key,
        ...merge(original?.byKey.get(key), ours.byKey.get(key), theirs.byKey.get(key), [...path, key]),
    }));
    return {
        merged: ours.join(results.flatMap(({ key, merged }) => (merged === undefined ? [] : [[key, merged] as const]))),
        conflicts: results.flatMap(({ conflicts }) => conflicts),
    };
}
