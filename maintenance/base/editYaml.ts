import { isDeepStrictEqual } from "node:util";
import { type Alias, type Document, isMap, isNode, isScalar, isSeq, parseDocument, visit } from "yaml";
import type { Node, YAMLMap, YAMLSeq } from "yaml";
import { isRecord } from "../../model/records";

type Mapping = Readonly<Record<string, unknown>>;

/** An edited YAML text. */
export interface YamlEdit {
    readonly text: string;
    /** As in `hosts[w3]: added`. */
    readonly changes: readonly string[];
}

interface Editor {
    readonly document: Document;
    readonly changes: string[];
}

/** Mappings up to this length stay on one line. */
export const FLOW_WIDTH = 100;
export const ALIASES = { maxAliasCount: 10_000 };

/**
 * Changes valid YAML so that it holds `data`. Whatever stays keeps its comments, quotes and anchors; without a change, the text is
 * returned as it is.
 */
export function editYaml(text: string, data: object): YamlEdit {
    const document: Document = parseDocument(text, { merge: true, logLevel: "error" });
    const valueOf = (alias: Alias): unknown => alias.resolve(document)?.toJS(document, ALIASES);
    const aliases = new Map<Alias, unknown>();
    visit(document, { Alias: (_, alias) => void aliases.set(alias, valueOf(alias)) });
    const editor: Editor = { document, changes: [] };
    document.contents = edit(editor, document.contents, document.toJS(ALIASES), JSON.parse(JSON.stringify(data)), "");
    if (editor.changes.length === 0) return { text, changes: [] };
    // An alias must not follow an anchor that has changed or is gone.
    visit(document, {
        Alias: (_, alias) =>
            isDeepStrictEqual(valueOf(alias), aliases.get(alias))
                ? undefined
                : create(editor, aliases.get(alias), alias),
    });
    const indent = /^( +)[^#\s]/m.exec(text)?.[1]?.length ?? 2;
    const edited = document.toString({ lineWidth: 0, indent, indentSeq: !/^- /m.test(text) });
    return { text: withSpacingOf(text, edited), changes: editor.changes };
}

/** The library normalizes the spaces within lines, which would show as changes in version control. */
function withSpacingOf(original: string, edited: string): string {
    const squeezed = (line: string): string => line.replace(/(?<=\S)\s+/g, "");
    const lines = new Map(original.split("\n").map((line) => [squeezed(line), line]));
    const restored = edited.replace(/^.+$/gm, (line) => lines.get(squeezed(line)) ?? line);
    const dataOf = (text: string): unknown => parseDocument(text, { merge: true, logLevel: "error" }).toJS(ALIASES);
    return isDeepStrictEqual(dataOf(restored), dataOf(edited)) ? restored : edited;
}

/** What identifies an entry of a list: its name, its value, or else its position. */
export function entryKey(entry: unknown, index: number): string {
    return String(isRecord(entry) ? (entry["name"] ?? index) : entry);
}

function edit(editor: Editor, node: unknown, before: unknown, after: unknown, path: string): Node {
    if (isDeepStrictEqual(before, after)) return isNode(node) ? node : create(editor, after);
    if (isMap(node) && isRecord(before) && isRecord(after)) return editMap(editor, node, before, after, path);
    if (isSeq(node) && Array.isArray(before) && Array.isArray(after))
        return editList(editor, node, before, after, path);
    const change = before === undefined ? "added" : `${JSON.stringify(before)} is now ${JSON.stringify(after)}`;
    editor.changes.push(`${path}: ${change}`);
    return create(editor, after, node);
}

function editMap(editor: Editor, map: YAMLMap, before: Mapping, after: Mapping, path: string): Node {
    const pathOf = (key: string): string => (path === "" ? key : `${path}.${key}`);
    const pairOf = (name: string) => map.items.find(({ key }) => isScalar(key) && String(key.value) === name);
    const removed = Object.keys(before).filter((key) => !Object.hasOwn(after, key));
    editor.changes.push(...removed.map((key) => `${pathOf(key)}: removed`));
    // This also drops a merge key, which could bring a removed key back.
    if (removed.length > 0) map.items = map.items.filter((pair) => Object.keys(after).map(pairOf).includes(pair));
    for (const [key, value] of Object.entries(after)) {
        const pair = pairOf(key);
        const node = edit(editor, pair?.value, before[key], value, pathOf(key));
        if (pair !== undefined) pair.value = node;
        else if (removed.length > 0 || !isDeepStrictEqual(before[key], value)) map.set(key, node);
    }
    return map;
}

function editList(editor: Editor, list: YAMLSeq, before: unknown[], after: unknown[], path: string): Node {
    const [known, wanted] = [before.map(entryKey), after.map(entryKey)];
    editor.changes.push(...known.filter((key) => !wanted.includes(key)).map((key) => `${path}[${key}]: removed`));
    const kept = known.filter((key) => wanted.includes(key));
    if (wanted.filter((key) => kept.includes(key)).join() !== kept.join()) editor.changes.push(`${path}: reordered`);
    list.items = wanted.map((key, index) => {
        const at = known.indexOf(key);
        return edit(editor, list.items[at], before[at], after[index], `${path}[${key}]`);
    });
    return list;
}

function create({ document }: Editor, value: unknown, replaced?: unknown): Node {
    const node = document.createNode(value, { aliasDuplicateObjects: false });
    visit(node, { Map: (_, map) => void (map.flow = JSON.stringify(map).length <= FLOW_WIDTH) });
    if (!isNode(replaced)) return node;
    const { comment, commentBefore, spaceBefore } = replaced;
    return Object.assign(node, { comment, commentBefore, spaceBefore });
}
