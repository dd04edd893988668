import path from "node:path";

/**
 * Public names, each with the words that describe it: types (`string`, `object`), values in JSON (`"yaml"`, `75`), and
 * `optional`. `a.b` is a field, `a[]` an element, `a.*` a value of a map, `a(kind="s3")` a variant of a union.
 */
export type Items = Map<string, Set<string>>;

/** The parts of the public surface. Users write an `input` and read an `output`, so different changes break them. */
export const PARTS = {
    "command-line": "input",
    configuration: "input",
    "component-arguments": "input",
    "policy-rules": "input",
    "json-output": "output",
    "program-outputs": "output",
    names: "output",
} as const;

export type Part = keyof typeof PARTS;
export type Surface = Record<Part, Items>;

export const OPTIONAL = "optional";

/** Where the released surface is stored. */
export const frozenFile = (part: string): string => path.resolve(__dirname, `../../fixtures/surface/${part}.txt`);

/** Adds an item, or words to an item. */
export function add(items: Items, name: string, ...words: readonly string[]): void {
    items.set(name, new Set([...(items.get(name) ?? []), ...words]));
}

/** One sorted line per item: `name = word | word`. */
export function formatItems(items: Items): string {
    const line = (name: string) => [name, ...(items.get(name)?.size ? [wordsOf(items.get(name))] : [])].join(" = ");
    return [...items.keys()]
        .sort()
        .map((name) => `${line(name)}\n`)
        .join("");
}

/** The inverse of {@link formatItems}. */
export function parseItems(text: string): Items {
    const lines = text
        .split(/\r?\n/)
        .filter(Boolean)
        .map((line) => line.split(" = "));
    return new Map(lines.map(([name = "", words]) => [name, new Set(words?.split(" | "))]));
}

/**
 * The names that the changelog's newest section lists under "Removed names". Each item starts with its names, and
 * says after a colon what to do instead. `name = "value"` lists one value of a name that stays.
 */
export function listedRemovals(changelog: string): string[] {
    const [, newest = ""] = changelog.split(/^## /m);
    const list = newest.split(/^### /m).find((section) => section.startsWith("Removed names")) ?? "";
    const items = [...list.matchAll(/^- ((?:`[^`]+`(?:, | and )?)+): \S/gm)];
    return items.flatMap(([, names = ""]) => names.match(/[^`]+(?=`(?:, | and |$))/g) ?? []);
}

/**
 * The released items without the listed removals. A listed name may omit its start, as `--wait` does for that flag of
 * every command, and covers the fields and flags below it. Whatever still exists is checked as before.
 */
export function withoutRemovals(released: Items, current: Items, listed: readonly string[]): Items {
    const endsWithListed = (text: string) =>
        listed.some((name) => text === name || text.endsWith(` ${name}`) || text.endsWith(`.${name}`));
    const isGone = (name: string) => !current.has(name) && inVariants(current, name) === undefined;
    const removed = [...released.keys()].filter((name) => endsWithListed(name) && isGone(name));
    const isRemoved = (name: string) =>
        removed.some((top) => name.startsWith(top) && /^($|[ .[({])/.test(name.slice(top.length)) && isGone(name));
    const keptWords = (name: string, words: Set<string>) =>
        new Set([...words].filter((word) => !endsWithListed(`${name} = ${word}`)));
    // A name whose values were all replaced keeps its type.
    const typesOf = (words: Set<string>) => new Set([...words].map(typeOf));
    return new Map(
        [...released]
            .filter(([name]) => !isRemoved(name))
            .map(([name, words]) => [name, keptWords(name, words).size > 0 ? keptWords(name, words) : typesOf(words)]),
    );
}

/** Every change that breaks a user of the released items. */
export function breakingChanges(released: Items, current: Items, direction: "input" | "output"): string[] {
    const changed = [...released].flatMap(([name, before]) => {
        const now = current.get(name) ?? inVariants(current, name);
        if (now === undefined) return [`${name} was removed`];
        const isCompatible = direction === "input" ? acceptsAll(before, now) : isReadable(before, now);
        if (isCompatible) return [];
        if (direction === "input" && before.has(OPTIONAL) && !now.has(OPTIONAL)) return [`${name} became required`];
        return [`${name} changed from ${wordsOf(before)} to ${wordsOf(now)}`];
    });
    const required = [...current]
        .filter(([name, words]) => direction === "input" && !released.has(name) && !words.has(OPTIONAL))
        .filter(([name]) => released.has(parentOf(name)))
        .map(([name]) => `${name} is new and required`);
    return [...changed, ...required];
}

const wordsOf = (words: Iterable<string> = []): string => [...words].sort().join(" | ");

/** The object of a field, or the command of a flag or an argument; empty for anything else. */
const parentOf = (name: string): string => /^(.+)(\.[\w:-]+| --[\w-]+| <\d+>)$/.exec(name)?.[1] ?? "";

/** A field of an object that has since become a union. */
function inVariants(items: Items, name: string): Set<string> | undefined {
    const found = [...items].filter(([other]) => other.replaceAll(/\(\w+=[^)]*\)/g, "") === name);
    return found.length === 0 ? undefined : new Set(found.flatMap(([, words]) => [...words]));
}

/** The type of a value; any other word is its own type. */
function typeOf(word: string): string {
    if (word.startsWith('"')) return "string";
    if (/^-?\d/.test(word) || word === "integer") return "number";
    return word === "true" || word === "false" ? "boolean" : word;
}

const covers = (words: ReadonlySet<string>, word: string): boolean => words.has(word) || words.has(typeOf(word));

function acceptsAll(before: ReadonlySet<string>, now: ReadonlySet<string>): boolean {
    return [...before].every((word) => covers(now, word));
}

/** An output may gain values and may stop being absent or null. It may not lose a value or gain a type. */
function isReadable(before: ReadonlySet<string>, now: ReadonlySet<string>): boolean {
    const types = new Set([...before].map(typeOf));
    const currentTypes = new Set([...now].map(typeOf));
    const isKept = (word: string) =>
        word === OPTIONAL || word === "null" || covers(now, word) || currentTypes.has(word);
    return [...before].every(isKept) && [...currentTypes].every((type) => types.has(type));
}
