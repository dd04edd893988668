import {
    isCollection,
    isMap,
    isNode,
    isPair,
    isScalar,
    parseDocument,
    stringify,
    type Document,
    type Pair,
    type YAMLMap,
} from "yaml";

// Edits YAML as text, so that comments and formatting stay as they were written.

/**
 * Sets `section.key` by splicing the text, because printing a parsed document rewrites other values: `0644` becomes `644`. The caller
 * checks the result: anchors and aliases are not followed.
 * @param source valid YAML or JSON with LF line endings, whose top level is a map or empty
 */
export function withYamlValue(source: string, section: string, key: string, value: Document): string {
    const text = source === "" || source.endsWith("\n") ? source : `${source}\n`;
    const top = parseDocument(text).contents;
    const block = `${key}:\n${indented(value.toString({ lineWidth: 0 }), 2)}`;
    const inSection = `${section}:\n${indented(block, 2)}`;
    if (!isMap(top)) return text + inSection;
    // One line, unless the whole file is in flow style, where indentation means nothing.
    const json = (data: unknown) => JSON.stringify(data, null, top.flow ? 2 : undefined);
    const pair = pairIn(top, section);
    const map = pair?.value;
    if (isMap(map) && (top.flow || map.items.length > 0)) return withEntry(text, map, key, block, json(value));
    if (pair === undefined || top.flow) return withEntry(text, top, section, inSection, json({ [key]: value }));
    return withFirstEntry(text, top, pair, block);
}

/** A change of one text value; without a value, its key is removed. */
export interface YamlEdit {
    readonly path: readonly string[];
    readonly value?: string;
}

/**
 * Applies an edit by splicing the text, and creates the maps above a new key. As for {@link withYamlValue}, the caller checks the result.
 * @param source valid YAML or JSON with LF line endings, whose top level is a map
 */
export function withYamlEdit(source: string, edit: YamlEdit): string {
    const text = source.endsWith("\n") ? source : `${source}\n`;
    return editedIn(text, parseDocument(text).contents as YAMLMap, edit);
}

function editedIn(text: string, map: YAMLMap, edit: YamlEdit): string {
    const [key = "", ...rest] = edit.path;
    const pair = pairIn(map, key);
    const node = pair?.value;
    if (rest.length > 0 && isMap(node) && node.items.length > 0) return editedIn(text, node, { ...edit, path: rest });
    if (edit.value === undefined) return pair === undefined || rest.length > 0 ? text : withoutEntry(text, map, pair);
    const value = rest.reduceRight<unknown>((inner, name) => ({ [name]: inner }), edit.value);
    const block = (data: unknown): string => stringify(data, { lineWidth: 0 });
    if (rest.length === 0 && endOf(node) > startOf(node)) {
        const isQuoted = /["']/.test(text.charAt(startOf(node)));
        const scalar = isQuoted ? JSON.stringify(value) : block(value).trimEnd();
        return text.slice(0, startOf(node)) + scalar + text.slice(endOf(node));
    }
    if (pair !== undefined && !map.flow) return withFirstEntry(text, map, pair, block(value));
    return withEntry(text, map, key, block({ [key]: value }), JSON.stringify(value));
}

/** Fills `key:`, `key: ~` or `key: {}` of a map in block style; a comment on that line stays. */
function withFirstEntry(text: string, parent: YAMLMap, pair: Pair, block: string): string {
    const end = endOf(pair);
    const line = lineEnd(text, end);
    const head =
        end === endOf(pair.key)
            ? text.slice(0, line)
            : text.slice(0, startOf(pair.value)).replace(/ +$/, "") + text.slice(end, line);
    return head + indented(block, columnOf(text, parent) + 2) + text.slice(line);
}

function withoutEntry(text: string, map: YAMLMap, pair: Pair): string {
    const [before, after] = [text.slice(0, startOf(pair.key)), text.slice(endOf(pair))];
    if (!map.flow) return before.replace(/ *$/, "") + text.slice(lineEnd(text, endOf(pair)));
    return /^\s*,/.test(after) ? before + after.replace(/^\s*,\s*/, "") : before.replace(/,\s*$/, "") + after;
}

/** Adds or replaces one entry. @param block the entry in block style @param json its value in flow style */
function withEntry(text: string, map: YAMLMap, key: string, block: string, json: string): string {
    const pair = pairIn(map, key);
    const spliced = (from: number, to: number, middle: string) => text.slice(0, from) + middle + text.slice(to);
    if (map.flow) {
        const entry = `${JSON.stringify(key)}: ${json}`;
        if (pair !== undefined) return spliced(startOf(pair.key), endOf(pair), entry);
        return spliced(startOf(map) + 1, startOf(map) + 1, map.items.length === 0 ? entry : `${entry}, `);
    }
    const entry = indented(block, columnOf(text, map));
    const end = lineEnd(text, endOf(pair ?? map));
    return pair === undefined ? spliced(end, end, entry) : spliced(startOf(pair.key), end, entry.trimStart());
}

function pairIn(map: YAMLMap, key: string): Pair | undefined {
    return map.items.find((pair) => isScalar(pair.key) && pair.key.value === key);
}

function startOf(node: unknown): number {
    return (isNode(node) ? node.range?.[0] : undefined) ?? 0;
}

/** Where the last value ends. A collection's own range includes the comments after it. */
function endOf(node: unknown): number {
    if (isPair(node)) {
        const end = endOf(node.value);
        return end > startOf(node.value) ? end : endOf(node.key);
    }
    if (isCollection(node) && !node.flow) return endOf(node.items.at(-1));
    return (isNode(node) ? node.range?.[1] : undefined) ?? 0;
}

/** The start of the next line; a block scalar ends there already. */
function lineEnd(text: string, offset: number): number {
    return text.indexOf("\n", offset - 1) + 1;
}

function columnOf(text: string, map: YAMLMap): number {
    return text.slice(text.lastIndexOf("\n", startOf(map)) + 1).search(/[^ ]/);
}

function indented(lines: string, columns: number): string {
    return lines.replace(/^(?=.)/gm, " ".repeat(columns));
}
