import { z } from "zod";
import { keyPath } from "../../model/configError";
import { parseExact } from "../adapters/kubernetes/client/exactJson";
import { isRecord, type ApiObject } from "./apiObject";
import { parseYaml, type ParsedDocument } from "./kubernetesYaml";

const text = z.string({ error: ({ input }) => (input === undefined ? "is missing" : "must be a string") });
const required = text.min(1, "is empty");
const objectSchema = z.object({
    apiVersion: required,
    kind: required,
    metadata: z.object({ name: required, namespace: text.nullish() }, "is missing or is not a mapping"),
});

/** The file is valid YAML or JSON, but of another tool: it has neither `apiVersion` nor `kind`. */
export class NotAManifestError extends SyntaxError {}

/** What a reader accepts besides the objects that can be applied. */
export interface Leniency {
    /** An object that has only `generateName`, as a chart's hook may, gets that as its name. */
    readonly generatedNames?: boolean;
}

/**
 * The objects that kubectl finds in YAML or JSON text: empty documents are skipped, and lists are flattened. Pure.
 * @throws SyntaxError with the line and the cause
 */
export function parseManifests(
    content: string,
    warn: (message: string) => void,
    leniency: Leniency = {},
): readonly ApiObject[] {
    const documents = (parseJsonStream(content) ?? parseYaml(content, warn)).filter(({ value }) => value !== null);
    const isForeign = ({ value }: ParsedDocument) =>
        ![value].flat().some((one) => isRecord(one) && ("apiVersion" in one || "kind" in one));
    if (documents.length > 0 && documents.every(isForeign))
        throw new NotAManifestError("not a Kubernetes manifest: it has no apiVersion and no kind");
    return documents.flatMap(({ value, line }) => objectsOf(value, `line ${line}`, leniency));
}

function objectsOf(value: unknown, place: string, leniency: Leniency): readonly ApiObject[] {
    if (!isRecord(value)) throw new SyntaxError(`${place}: expected a Kubernetes object or a List`);
    const { apiVersion, kind, metadata, items } = value;
    const isNamed = isRecord(metadata) && metadata["name"] !== undefined;
    // A custom resource can have a kind such as AllowList, and a field named items.
    if (kind === "List" || (typeof kind === "string" && kind.endsWith("List") && !isNamed && items !== undefined)) {
        if (!Array.isArray(items ?? [])) throw new SyntaxError(`${place}: items must be a list`);
        const inherited = kind === "List" ? {} : { apiVersion, kind: kind.slice(0, -"List".length) };
        return ((items ?? []) as unknown[]).flatMap((item, index) =>
            objectsOf(isRecord(item) ? { ...inherited, ...item } : item, `${place}, items[${index}]`, leniency),
        );
    }
    if (typeof apiVersion === "string" && apiVersion.startsWith("kustomize.config.k8s.io/"))
        throw new SyntaxError(`${place}: a kustomization; use the output of \`kubectl kustomize\` instead`);
    const isGenerated = leniency.generatedNames && isRecord(metadata) && !isNamed;
    const named = isGenerated ? { ...value, metadata: { ...metadata, name: metadata["generateName"] } } : value;
    const [issue] = objectSchema.safeParse(named).error?.issues ?? [];
    if (issue !== undefined) throw new SyntaxError(`${place}: ${keyPath(issue.path)} ${issue.message}`);
    const object = named as ApiObject;
    const { namespace, ...others } = object.metadata;
    return [namespace ? object : { ...object, metadata: others }];
}

/** One JSON object, or several in a row as jq prints them. Undefined for anything else, which may still be YAML. */
function parseJsonStream(content: string): readonly ParsedDocument[] | undefined {
    if (!/^\s*\{/.test(content)) return undefined;
    const documents: ParsedDocument[] = [];
    let [depth, start, line, firstLine] = [0, 0, 1, 1];
    for (const { 0: token, index } of content.matchAll(/"[^"\\\n]*(?:\\.[^"\\\n]*)*"?|[{}\n]/g)) {
        if (token === "\n") line++;
        if (token === "{" && depth++ === 0) firstLine = line;
        if (token !== "}" || --depth > 0) continue;
        try {
            documents.push({ value: parseExact(content.slice(start, index + 1)), line: firstLine });
        } catch {
            return undefined;
        }
        start = index + 1;
    }
    return content.slice(start).trim() === "" ? documents : undefined;
}
