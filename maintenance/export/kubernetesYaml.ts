import { Document, isAlias, isMap, isScalar, isSeq, LineCounter, parseAllDocuments } from "yaml";
import type { ParsedNode, Scalar, ScalarTag, Tags, YAMLMap } from "yaml";
import { isRecord } from "../../model/records";
import { isNumberInGo } from "../../steps/yaml";
import { exactInteger, stringifyExact } from "../adapters/kubernetes/client/exactJson";

/** Writes YAML that kubectl and `parseYaml` read back as the same value. Multi-line strings are block scalars where that is safe. */
export function stringifyYaml(value: object): string {
    const options = { aliasDuplicateObjects: false, compat: "yaml-1.1", customTags: withSafeStrings };
    return new Document(value, options).toString({ lineWidth: 0 });
}

function withSafeStrings(tags: Tags): Tags {
    return tags.map((tag) => {
        if (typeof tag === "string" || tag.tag !== `${TAG}str`) return tag;
        const standard = tag as Required<ScalarTag>;
        const stringify: typeof standard.stringify = (scalar, context, ...rest) =>
            needsEscaping(String(scalar.value), context.implicitKey === true)
                ? stringifyExact(scalar.value)
                : standard.stringify(scalar, context, ...rest);
        return { ...standard, stringify };
    });
}

/** Strings for which the library's own choice of style is lossy, or is read differently by go-yaml. */
function needsEscaping(text: string, isKey: boolean): boolean {
    if (/(?![\t\n])[\p{Control}\u2028\u2029\ufeff\ufffe\uffff]/u.test(text)) return true;
    if (!text.includes("\n")) return text.includes("\t") || isNumberInGo(text) || /^(0b[-+]|\.\d.*_)/.test(text);
    const endsWithBlankLine = /\n[^\n]/.test(text.slice(text.trimEnd().length));
    return isKey || !/^\n* *\S/.test(text) || endsWithBlankLine;
}

/** A parsed document and the line on which it starts. */
export interface ParsedDocument {
    readonly value: unknown;
    readonly line: number;
}

/**
 * Parses YAML as kubectl does (sigs.k8s.io/yaml), in linear time: YAML 1.1 numbers and booleans, but no timestamps or base 60.
 * @param warn called for a duplicate key, of which the last value wins
 * @throws SyntaxError with the line and the cause, and without the content, which may be a secret
 */
export function parseYaml(text: string, warn: (message: string) => void): readonly ParsedDocument[] {
    const lines = new LineCounter();
    const options = { schema: "failsafe", resolveKnownTags: false, uniqueKeys: false, prettyErrors: false };
    const converter = new Converter(lines, warn);
    return parseAllDocuments(text, { ...options, lineCounter: lines }).map(({ errors: [error], contents }) => {
        if (error !== undefined) {
            const [cause] = error.message.split(/: |(?<=escape sequence)/, 1);
            throw new SyntaxError(`line ${lines.linePos(error.pos[0]).line}: ${cause}`);
        }
        return { value: converter.document(contents), line: lines.linePos(contents?.range[0] ?? 0).line };
    });
}

const TAG = "tag:yaml.org,2002:";
/** How much the aliases of one file may expand to. A node counts as its text plus `NODE_BYTES`. */
const MAX_ALIAS_MIB = 16;
const NODE_BYTES = 16;

/** Replaces the library's `toJS`, which is quadratic in the number of aliases and differs from kubectl in keys and merges. */
class Converter {
    private readonly anchors = new Map<string, { readonly value: unknown; readonly bytes: number }>();
    private bytes = 0;
    private aliasBytes = 0;

    constructor(
        private readonly lines: LineCounter,
        private readonly warn: (message: string) => void,
    ) {}

    document(contents: ParsedNode | null): unknown {
        this.anchors.clear();
        return this.convert(contents, true);
    }

    private convert(node: ParsedNode | null, isRoot = false): unknown {
        if (node === null) return null;
        if (isAlias(node)) {
            const anchor = this.anchors.get(node.source);
            if (anchor === undefined)
                throw this.error(node, "alias without an anchor; quote a value that starts with *");
            this.bytes += anchor.bytes;
            this.aliasBytes += anchor.bytes;
            if (this.aliasBytes <= MAX_ALIAS_MIB * 2 ** 20) return anchor.value;
            throw this.error(node, `aliases expand to more than the limit of ${MAX_ALIAS_MIB} MiB`);
        }
        const start = this.bytes;
        this.bytes += NODE_BYTES;
        let value: unknown;
        if (isMap(node)) value = this.mapping(node, isRoot);
        else if (isSeq(node)) value = node.items.map((item) => this.convert(item));
        else value = this.scalar(node);
        if (node.anchor !== undefined) this.anchors.set(node.anchor, { value, bytes: this.bytes - start });
        return value;
    }

    private mapping(node: YAMLMap.Parsed, isRoot: boolean): object {
        const entries = new Map<string, unknown>();
        const written = new Set<string>();
        for (const pair of node.items) {
            const [key, value] = [this.convert(pair.key), this.convert(pair.value)];
            if (key === "<<" && isScalar(pair.key) && pair.key.type === "PLAIN") {
                for (const merged of [value].flat().reverse()) {
                    if (!isRecord(merged)) throw this.error(pair.key, "the merge key << needs a mapping");
                    for (const [name, inner] of Object.entries(merged)) entries.set(name, inner);
                }
                continue;
            }
            if (typeof key === "object")
                throw this.error(
                    pair.key ?? node,
                    "a key is not a string; render templates first, as with `helm template`",
                );
            const name = String(key);
            if (written.has(name)) {
                // kubectl would silently drop the first object.
                if (isRoot && name === "kind") throw this.error(pair.key, "second kind; separate objects with ---");
                this.warn(`${this.place(pair.key)}: duplicate key; the last value is used`);
            }
            written.add(name);
            entries.set(name, value);
        }
        return Object.fromEntries(entries);
    }

    private scalar(node: Scalar.Parsed): unknown {
        const { source, tag, type } = node;
        this.bytes += source.length;
        if (tag === `${TAG}binary`) return Buffer.from(source, "base64").toString();
        const isTyped = tag === undefined ? type === "PLAIN" : /:(int|float|bool|null)$/.test(tag);
        if (!isTyped) return source;
        if (NOT_FINITE.test(source)) throw this.error(node, "JSON has no infinity or NaN; quote the value");
        return resolveScalar(source);
    }

    private place(node: ParsedNode): string {
        return `line ${this.lines.linePos(node.range[0]).line}`;
    }

    private error(node: ParsedNode, cause: string): SyntaxError {
        return new SyntaxError(`${this.place(node)}: ${cause}`);
    }
}

const NOT_FINITE = /^(?:[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/;
const INTEGER = /^([-+]?)(0[0-7]*|0b[01]+|0o[0-7]+|0x[\da-f]+|[1-9]\d*)$/i;
const FLOAT = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:e[-+]?\d+)?$/i;

/** The value of an unquoted scalar (go-yaml v2, resolve.go). */
function resolveScalar(text: string): unknown {
    if (/^(?:|~|null|Null|NULL)$/.test(text)) return null;
    if (/^(?:y|Y|yes|Yes|YES|on|On|ON|true|True|TRUE)$/.test(text)) return true;
    if (/^(?:n|N|no|No|NO|off|Off|OFF|false|False|FALSE)$/.test(text)) return false;
    const digits = /^[-+\d]/.test(text) ? text.replaceAll("_", "") : text;
    const isFloat = FLOAT.test(digits) && Number.isFinite(Number(digits));
    const [, sign, magnitude] = INTEGER.exec(digits) ?? [];
    if (magnitude !== undefined && magnitude.length < 100) {
        const integer = BigInt(magnitude.replace(/^0(?=\d)/, "0o"));
        if (isFloat || integer < 2n ** 64n) return exactInteger(sign === "-" ? -integer : integer);
    }
    return isFloat ? Number(digits) : text;
}
