import { parse, parseAllDocuments } from "yaml";
import type { HostFile, HostScript } from "../../../steps/hostScript";

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[\w+/=\n]+-----END CERTIFICATE-----\n/g;

/** Characters that delimit a word, a string, a block or a line in the line-based file formats. */
const OTHERS = /[^"'`#\\{}[\]]/g;

/** In a unit, systemd also expands `%n` and `$NAME`, and `;` starts another command. */
const OTHERS_IN_UNIT = /[^"'`#\\{}[\]%$;]/g;

/** A health check's expression or query may be any text, as long as it is one JSON string. */
const EXPRESSION = /"(expression|query)": ?"(\\.|[^"\\\n])*"/g;

const TOML_STRING = /"(\\.|[^"\\\p{Cc}]|[\x80-\x9f])*"/gu;

const known = new Map<string, string>();

/**
 * A step's structure without its values. A harmless value leaves it unchanged, and an injection does not. The body and
 * the quoting of settings are checked with bash instead.
 */
export function structureOf({ step, settings = {}, files = [] }: HostScript): readonly string[] {
    const lists = Object.entries(settings).filter(([, value]) => typeof value === "object");
    return [
        // A kubelet configuration field may be any string.
        ...(step === "kubelet"
            ? [JSON.stringify(valueStructure(parse(String(settings["declared"]), { version: "1.1" })))]
            : []),
        ...lists.map(([name, value]) => {
            // A sysctl's value is the rest of its line.
            const lines = (text: string) => (name === "sysctls" ? linesOf(text).length : linesOf(text));
            return `${name}: ${JSON.stringify((value as readonly string[]).map(lines))}`;
        }),
        ...files.map((file) => {
            // A store's CA file is named after the store, and may contain only certificates.
            if (/\/ca-[a-z0-9-]+\.crt$/.test(file.path)) return `a CA: ${file.content.replace(CERTIFICATE, "")}`;
            // The operator supplies this file's whole content.
            if (file.path.includes("/quorate/files/")) return "an extra file";
            if (file.path.includes("/50-quorate-")) return "a drop-in";
            if (file.path.includes("/40-quorate-")) return linesOf(file.content.replace(TOML_STRING, "text")).join();
            const key = `${file.path}\n${file.content}`;
            const structure =
                known.get(key) ??
                `${file.path.replace(/-[0-9a-f]{12}\./, ".")}: ${JSON.stringify(fileStructure(file))}`;
            known.set(key, structure);
            return structure;
        }),
    ];
}

/**
 * A file's structure: for YAML and JSON, its documents, keys and value types; otherwise the words and delimiters of
 * each line. Kubernetes reads YAML 1.1, where yes, no, on and off are booleans.
 */
function fileStructure({ path, content }: HostFile): unknown {
    if (path.startsWith("/etc/systemd/")) return linesOf(content, OTHERS_IN_UNIT);
    if (!/\.(yaml|json)$/.test(path)) return linesOf(content);
    return parseAllDocuments(content.replace(EXPRESSION, '"expression": ""'), { version: "1.1" }).map((document) => {
        if (document.errors.length > 0) throw document.errors[0]!;
        const isFile = (text: string) => text.replace(CERTIFICATE, "").includes("\n");
        return valueStructure(document.toJS(), (text) => (isFile(text) ? linesOf(text) : "text"));
    });
}

/**
 * The types of the values, in order. Keys are left out, because some are user values.
 * @param textStructure for a text that is itself read as a file
 */
export function valueStructure(value: unknown, textStructure: (text: string) => unknown = () => "text"): unknown {
    const inner = (one: unknown) => valueStructure(one, textStructure);
    if (Array.isArray(value)) return value.map(inner);
    if (typeof value === "object" && value !== null) return { values: Object.values(value).map(inner) };
    return typeof value === "string" ? textStructure(value) : typeof value;
}

function linesOf(text: string, others = OTHERS): readonly string[] {
    return text.split(/\r\n|[\n\r\u0085\u2028\u2029]/).map((line) => {
        const words = line.split(/\s+/).filter(Boolean).length;
        return `${words} ${line.replace(others, "")}`;
    });
}
