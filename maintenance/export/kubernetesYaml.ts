import { type EventType, FAILSAFE_SCHEMA, loadAll, type State, Type, YAMLException } from "js-yaml";
import { Document, type ScalarTag, type Tags } from "yaml";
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
 * It takes js-yaml 4, because js-yaml 5 and `yaml` refuse quoted text or a `[ ]` list that continues in its key's column.
 * @param warn called for a duplicate key, of which the last value wins
 * @throws SyntaxError with the line and the cause, and without the content, which may be a secret
 */
export function parseYaml(text: string, warn: (message: string) => void): readonly ParsedDocument[] {
    const reader = new Reader(warn);
    const options = { schema: SCHEMA, json: true, maxDepth: 1000, maxTotalMergeKeys: MAX_ALIAS_BYTES / NODE_BYTES };
    try {
        loadAll(text, null, { ...options, listener: (event, state) => reader.listen(event, state) });
        return reader.documents;
    } catch (error) {
        if (!(error instanceof YAMLException)) throw error;
        const [cause] = error.reason.startsWith("unidentified alias") ? [NO_ANCHOR] : error.reason.split(/: | "| !</);
        throw new SyntaxError(`line ${error.mark.line + 1}: ${cause}`);
    }
}

const TAG = "tag:yaml.org,2002:";
const NO_ANCHOR = "alias without an anchor; quote a value that starts with *";
const NO_STRING_KEY = "a key is not a string; render templates first, as with `helm template`";
/** How much the aliases of one file may expand to. A node counts as its text plus `NODE_BYTES`. */
const MAX_ALIAS_BYTES = 16 * 2 ** 20;
const NODE_BYTES = 16;

const typed = (name: string) =>
    new Type(TAG + name, { kind: "scalar", construct: (text) => resolveScalar(text ?? "") });
const SCHEMA = FAILSAFE_SCHEMA.extend({
    implicit: [new Type(`${TAG}merge`, { kind: "scalar", resolve: (text) => text === "<<" }), typed("plain")],
    explicit: [
        ...["int", "float", "bool", "null"].map(typed),
        new Type(`${TAG}binary`, { kind: "scalar", construct: (text) => Buffer.from(text ?? "", "base64").toString() }),
        // Any other tag is ignored.
        ...(["scalar", "sequence", "mapping"] as const).map((kind) => new Type("", { kind, multi: true })),
    ],
});

/** A node that is being read. */
interface OpenNode {
    readonly line: number;
    /** Of a mapping: each key, with the number of merges before it. */
    keys?: Map<string, number>;
    /** The values of its `<<` keys. */
    readonly merges: unknown[];
    isMerging?: boolean;
    hasChildren?: boolean;
}

/** Follows the parser, for what it lacks: a document's line, a limit for aliases, and kubectl's rules for keys. */
class Reader {
    readonly documents: ParsedDocument[] = [];
    private readonly open: OpenNode[] = [];
    /** The mappings and lists that an alias may refer to, which excludes those that contain it. */
    private readonly complete = new WeakSet<object>();
    private aliasBytes = 0;

    constructor(private readonly warn: (message: string) => void) {}

    listen(event: EventType, state: State & { readonly tag?: string | null; readonly anchor?: string | null }): void {
        if (event === "open") return void this.open.push({ line: state.line + 1, merges: [] });
        const [node, parent, value] = [this.open.pop() as OpenNode, this.open.at(-1), state.result as unknown];
        const error = (cause: string) => new SyntaxError(`line ${node.line}: ${cause}`);
        const isAlias = state.kind === null && !node.hasChildren && value !== null;
        if (isAlias && typeof value === "object" && !this.complete.has(value)) throw error(NO_ANCHOR);
        if (isAlias) this.aliasBytes += sizeOf(value);
        if (isAlias && this.aliasBytes > MAX_ALIAS_BYTES)
            throw error(`aliases expand to more than the limit of ${MAX_ALIAS_BYTES / 2 ** 20} MiB`);
        if (state.anchor && typeof value === "object" && value !== null) this.complete.add(value);
        if (typeof value === "number" && !Number.isFinite(value))
            throw error("JSON has no infinity or NaN; quote the value");
        // That is what the parser makes of the key in `{{ .Values.name }}`.
        if (isRecord(value) && Object.hasOwn(value, "[object Object]")) throw error(NO_STRING_KEY);
        applyMerges(node, value);

        if (parent === undefined) return void this.documents.push({ value, line: node.line });
        parent.hasChildren = true;
        if (parent.isMerging) parent.merges.push(value);
        COLON.lastIndex = state.position;
        const isKey = node.line === state.line + 1 && COLON.test(state.input);
        parent.isMerging = isKey && state.tag === `${TAG}merge`;
        if (!isKey || parent.isMerging) return;
        if (typeof value === "object") throw error(NO_STRING_KEY);
        parent.keys ??= new Map();
        if (parent.keys.has(String(value))) {
            // kubectl would silently drop the first object.
            if (this.open.length === 1 && value === "kind") throw error("second kind; separate objects with ---");
            this.warn(`line ${node.line}: duplicate key; the last value is used`);
        }
        parent.keys.set(String(value), parent.merges.length);
    }
}

const COLON = /[ \t]*:/y;

function sizeOf(value: unknown): number {
    if (typeof value !== "object" || value === null) return NODE_BYTES + String(value).length;
    return Object.entries(value).reduce((sum, [key, inner]) => sum + key.length + sizeOf(inner), NODE_BYTES);
}

/** For kubectl, a merge replaces the keys before it. The parser keeps them, as the specification says. */
function applyMerges({ merges, keys }: OpenNode, mapping: unknown): void {
    for (const [index, merged] of merges.entries())
        for (const [key, value] of [merged]
            .flat()
            .reverse()
            .flatMap((each) => Object.entries(each as object)))
            if ((keys?.get(key) ?? 0) <= index) Reflect.set(mapping as object, key, value);
}

const NOT_FINITE = /^(?:[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/;
const INTEGER = /^([-+]?)(0[0-7]*|0b[01]+|0o[0-7]+|0x[\da-f]+|[1-9]\d*)$/i;
const FLOAT = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:e[-+]?\d+)?$/i;

/** The value of an unquoted scalar (go-yaml v2, resolve.go). */
function resolveScalar(text: string): unknown {
    if (/^(?:|~|null|Null|NULL)$/.test(text)) return null;
    if (NOT_FINITE.test(text)) return NaN;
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
