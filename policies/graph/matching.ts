import { type Fields, UNKNOWN, type Value, at, fields, isAbsent, isRecord, items, text } from "./value";

// Matches many selectors against many targets through an index of labels, so that the cost follows the number of
// matches and not that of all pairs.

/** Whether a selector matches; `maybe` while a value that decides it is unknown. */
export type Match = "yes" | "no" | "maybe";

/** The key of a target's namespace. No label can start with a slash. */
export const NAMESPACE = "/namespace";
/** The key of a target's kind. */
export const KIND = "/kind";
/** The key of a target's name. */
export const NAME = "/name";

/** One of a selector's `matchExpressions`. */
export interface Requirement {
    readonly key: Value;
    readonly operator: Value;
    readonly values: Value;
}

/** Stands for the unknown part of a selector. */
export const UNDECIDABLE: Requirement = { key: UNKNOWN, operator: UNKNOWN, values: UNKNOWN };

/** What a selector is matched against. */
export interface Target {
    readonly labels: Value;
    /** By {@link NAMESPACE}, {@link KIND} and {@link NAME}. */
    readonly fixed: Fields;
}

/** The matches of one selector or target. Those with equal labels or requirements share one such object. */
export interface Matches<T> {
    readonly sure: Iterable<T>;
    /** One of those that depend on an unknown value. */
    readonly maybe: T | undefined;
}

/** All matches between selectors and targets. */
export interface Relation<S, T> {
    targetsOf(selector: S): Matches<T>;
    selectorsOf(target: T): Matches<S>;
}

/** Selectors or targets that cannot be told apart, and what they match. */
class Group<Other> implements Matches<Other> {
    readonly matched: (readonly Other[])[] = [];
    maybe: Other | undefined;

    get sure(): Iterable<Other> {
        return this.matched.length > 1 ? this : (this.matched[0] ?? []);
    }

    *[Symbol.iterator](): Iterator<Other> {
        for (const members of this.matched) yield* members;
    }

    add(match: Match, others: readonly Other[]): void {
        if (match === "yes") this.matched.push(others);
        if (match === "maybe") this.maybe ??= others[0];
    }
}

/** Requires a key to have a value. */
export function equals(key: string, value: Value): Requirement {
    return { key, operator: "In", values: [value] };
}

/** Matches every selector against every target. A target may be listed several times, with different labels. */
export function relate<S, T>(
    selectors: readonly (readonly [S, readonly Requirement[]])[],
    targets: readonly (readonly [T, Target])[],
): Relation<S, T> {
    if (selectors.length === 0 || targets.length === 0) {
        const [noTargets, noSelectors] = [new Group<T>(), new Group<S>()];
        return { targetsOf: () => noTargets, selectorsOf: () => noSelectors };
    }
    const [selecting, selected] = [grouped<S, readonly Requirement[], T>(selectors), grouped<T, Target, S>(targets)];
    const candidatesOf = indexOf(selected);
    for (const selector of selecting) {
        for (const target of candidatesOf(selector.shape)) {
            const match = matches(selector.shape, target.shape);
            selector.group.add(match, target.members);
            target.group.add(match, selector.members);
        }
    }
    return { targetsOf: lookupOf(selecting), selectorsOf: lookupOf(selected) };
}

/** Whether a target meets all requirements. */
export function matches(requirements: readonly Requirement[], target: Target): Match {
    const all = requirements.map((each) => meets(each, target));
    if (all.includes("no")) return "no";
    return all.includes("maybe") ? "maybe" : "yes";
}

interface Alike<Member, Shape, Other> {
    readonly shape: Shape;
    readonly members: Member[];
    readonly group: Group<Other>;
}

function grouped<Member, Shape, Other>(all: readonly (readonly [Member, Shape])[]): Alike<Member, Shape, Other>[] {
    const groups = new Map<string, Alike<Member, Shape, Other>>();
    for (const [member, shape] of all) {
        const alike = groups.getOrInsert(JSON.stringify(shape), { shape, members: [], group: new Group<Other>() });
        alike.members.push(member);
    }
    return [...groups.values()];
}

function lookupOf<Member, Other>(all: readonly Alike<Member, unknown, Other>[]): (member: Member) => Matches<Other> {
    const byMember = new Map<Member, Group<Other>[]>();
    for (const { members, group } of all) for (const member of members) byMember.getOrInsert(member, []).push(group);
    return (member) => {
        const groups = byMember.get(member) ?? [];
        if (groups.length === 1 && groups[0] !== undefined) return groups[0];
        const merged = new Group<Other>();
        for (const { matched, maybe } of groups) {
            for (const members of matched) merged.add("yes", members);
            merged.maybe ??= maybe;
        }
        return merged;
    };
}

/** Returns the targets that may meet a selector's rarest requirement. */
function indexOf<T extends { readonly shape: Target }>(all: readonly T[]): (of: readonly Requirement[]) => Iterable<T> {
    const index = new Map<string, T[]>();
    for (const target of all) {
        const { labels, fixed } = target.shape;
        if (labels === UNKNOWN) index.getOrInsert("", []).push(target);
        for (const [key, value] of [...fields(labels), ...fields(fixed)]) {
            index.getOrInsert(key, []).push(target);
            index.getOrInsert(entryOf(key, value), []).push(target);
        }
    }
    const listsOf = ({ key, operator, values }: Requirement): T[][] | undefined => {
        if (typeof key !== "string") return undefined;
        const isKnown = Array.isArray(values) && !items(values).includes(UNKNOWN);
        if (operator !== "Exists" && !(operator === "In" && isKnown)) return undefined;
        const keys = operator === "In" ? [...items(values), UNKNOWN].map((value) => entryOf(key, value)) : [key];
        return (key.startsWith("/") ? keys : [...keys, ""]).map((each) => index.get(each) ?? []);
    };
    const sizeOf = (lists: readonly (readonly unknown[])[]): number => lists.reduce((sum, l) => sum + l.length, 0);
    return (requirements) => {
        const usable = requirements.map(listsOf).filter((lists) => lists !== undefined);
        const [rarest] = usable.toSorted((one, other) => sizeOf(one) - sizeOf(other));
        return rarest === undefined ? all : new Set(rarest.flat());
    };
}

function entryOf(key: string, value: Value): string {
    return value === UNKNOWN ? `${key}?` : `${key}=${labelText(value)}`;
}

/** YAML reads an unquoted label such as `version: 2` as a number. */
function labelText(value: Value): string {
    return text(value) ?? JSON.stringify(value ?? "");
}

function meets({ key, operator, values }: Requirement, { labels, fixed }: Target): Match {
    if (typeof key !== "string") return "maybe";
    const from = key.startsWith("/") ? fixed : labels;
    const label = isRecord(from) && !Object.hasOwn(from, key) ? undefined : at(from, key);
    const listed = items(values);
    // A program that computes a namespace gives it to a workload and to its Service alike.
    if (key === NAMESPACE && label === UNKNOWN && listed.includes(UNKNOWN)) return "yes";
    if (label === UNKNOWN || operator === UNKNOWN) return "maybe";
    if (isAbsent(label)) return operator === "NotIn" || operator === "DoesNotExist" ? "yes" : "no";
    if (operator === "Exists" || operator === "DoesNotExist") return operator === "Exists" ? "yes" : "no";
    if (values === UNKNOWN || listed.includes(UNKNOWN)) return "maybe";
    const isListed = listed.some((value) => labelText(value) === labelText(label));
    return operator === (isListed ? "In" : "NotIn") ? "yes" : "no";
}
