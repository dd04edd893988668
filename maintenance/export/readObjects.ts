import { existsSync } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import path from "node:path";
import { z } from "zod";
import { ConfigError, type ConfigProblem, keyPath } from "../../model/configError";
import { isRecord } from "../../model/records";
import { parseExact } from "../adapters/kubernetes/client/exactJson";
import { attempt } from "../../model/attempt";
import { oneLine } from "../base/printable";
import { readBytes, readTextFile } from "../base/textFile";
import type { ApiObject } from "./apiObject";
import { MARKER, readMarker } from "./exportFolder";
import { parseYaml, type ParsedDocument } from "./kubernetesYaml";

const MANIFEST = { source: "manifest", maxMiB: 32, remedy: "give the path of a manifest or a directory" };
const MAX_PROBLEMS = 20;

const text = z.string({ error: ({ input }) => (input === undefined ? "is missing" : "must be a string") });
const required = text.min(1, "is empty");
const objectSchema = z.object({
    apiVersion: required,
    kind: required,
    metadata: z.object({ name: required, namespace: text.nullish() }, "is missing or is not a mapping"),
});

/** The file is valid YAML or JSON, but of another tool: it has neither `apiVersion` nor `kind`. */
class NotAManifestError extends SyntaxError {}

/** The command that renders a directory with this file. */
const RENDERERS = new Map([
    ["Chart.yaml", "helm template"],
    ["kustomization.yaml", "kubectl kustomize"],
]);

type Warn = (message: string) => void;

/**
 * The objects in a file, in standard input (`-`), or in the YAML and JSON files of a directory tree, ordered by path.
 * @param warn called for each manifest-like file or directory that is skipped, and for duplicate keys
 * @param generatedNames an object that has only `generateName`, as a chart's hook may, gets that as its name
 * @throws ConfigError with each file that is not a valid manifest
 */
export async function readObjects(
    source: string,
    warn: Warn = () => undefined,
    { generatedNames = false } = {},
): Promise<readonly ApiObject[]> {
    if (/^https?:\/\//.test(source))
        throw new ConfigError("command line", [{ path: "URL", message: "not supported; download the manifest first" }]);
    const isTree = source !== "-" && (await isDirectory(source));
    if (source !== "-") checkEnclosingExport(source);
    const problems: ConfigProblem[] = [];
    const objects: (readonly ApiObject[])[] = [];
    for (const file of isTree ? await manifestFiles(source, warn) : [source]) {
        const name = isTree ? path.relative(source, file) : file;
        try {
            const text = readTextFile(file, MANIFEST);
            objects.push(parseManifests(text, (message) => warn(`${file}: ${message}`), generatedNames));
        } catch (error) {
            const message = (error instanceof ConfigError ? error.problems[0] : (error as Error))?.message ?? "";
            if (isTree && isForeign(file, error)) warn(`skipped ${file}: ${message}`);
            else problems.push({ path: oneLine(name), message: oneLine(message) });
        }
    }
    if (problems.length === 0) return objects.flat();
    const unrendered = problems.flatMap(({ path: file }) => {
        const renderer = RENDERERS.get(path.basename(file));
        return renderer === undefined ? [] : { path: file, message: `use the output of \`${renderer}\` instead` };
    });
    if (unrendered.length > 0) throw new ConfigError(source, unrendered);
    const more = problems.splice(MAX_PROBLEMS).length;
    if (more > 0) problems.push({ path: "...", message: `${more} more files are not valid manifests` });
    throw new ConfigError(source === "-" ? "standard input" : source, problems);
}

/** Repositories have files such as package.json and .gitlab-ci.yml next to their manifests. */
function isForeign(file: string, error: unknown): boolean {
    if (path.basename(file).startsWith(".")) return true;
    if (!/\.json$/i.test(file)) return false;
    if (error instanceof NotAManifestError) return true;
    // In any encoding: UTF-16 has a zero byte next to each of these letters.
    const text = attempt(() => readBytes(file, MANIFEST).toString("latin1").replaceAll("\0", "")) ?? "";
    return !text.includes('"apiVersion"') || !text.includes('"kind"');
}

/** A file or subdirectory of an export has the format of that export. Objects are three levels below its root. */
function checkEnclosingExport(source: string): void {
    const markers = ["..", "../..", "../../.."].map((up) => path.resolve(source, up, MARKER));
    const nearest = existsSync(path.join(source, MARKER)) ? undefined : markers.find((marker) => existsSync(marker));
    if (nearest !== undefined) readMarker(nearest);
}

async function manifestFiles(directory: string, warn: Warn): Promise<readonly string[]> {
    const entries = await readdir(directory, { withFileTypes: true }).catch((error: Error) => {
        throw new ConfigError("command line", [{ path: directory, message: `cannot be read: ${error.message}` }]);
    });
    const files: (readonly string[])[] = [];
    for (const entry of entries.toSorted((one, other) => (one.name < other.name ? -1 : 1))) {
        const file = path.join(directory, entry.name);
        if (entry.name === MARKER) readMarker(file);
        else if (entry.isDirectory()) {
            if (!entry.name.startsWith(".")) files.push(await manifestFiles(file, warn));
            else if (entry.name !== ".git") warn(`skipped ${file}: hidden directory`);
        } else if (entry.isSymbolicLink() && (await isDirectory(file))) warn(`skipped ${file}: link to a directory`);
        else if (/\.(ya?ml|json)$/i.test(entry.name) && (entry.isFile() || entry.isSymbolicLink())) files.push([file]);
    }
    return files.flat();
}

async function isDirectory(file: string): Promise<boolean> {
    return (await stat(file).catch(() => undefined))?.isDirectory() === true;
}

/**
 * The objects that kubectl finds in YAML or JSON text: empty documents are skipped, and lists are flattened. Pure.
 * @throws SyntaxError with the line and the cause
 */
function parseManifests(content: string, warn: Warn, generatedNames: boolean): readonly ApiObject[] {
    const documents = (parseJsonStream(content) ?? parseYaml(content, warn)).filter(({ value }) => value !== null);
    const isForeign = ({ value }: ParsedDocument) =>
        ![value].flat().some((one) => isRecord(one) && ("apiVersion" in one || "kind" in one));
    if (documents.length > 0 && documents.every(isForeign))
        throw new NotAManifestError("not a Kubernetes manifest: it has no apiVersion and no kind");
    return documents.flatMap(({ value, line }) => objectsOf(value, `line ${line}`, generatedNames));
}

function objectsOf(value: unknown, place: string, generatedNames: boolean): readonly ApiObject[] {
    if (!isRecord(value)) throw new SyntaxError(`${place}: expected a Kubernetes object or a List`);
    const { apiVersion, kind, metadata, items } = value;
    const isNamed = isRecord(metadata) && metadata["name"] !== undefined;
    // A custom resource can have a kind such as AllowList, and a field named items.
    if (kind === "List" || (typeof kind === "string" && kind.endsWith("List") && !isNamed && items !== undefined)) {
        if (!Array.isArray(items ?? [])) throw new SyntaxError(`${place}: items must be a list`);
        const inherited = kind === "List" ? {} : { apiVersion, kind: kind.slice(0, -"List".length) };
        return ((items ?? []) as unknown[]).flatMap((item, index) =>
            objectsOf(isRecord(item) ? { ...inherited, ...item } : item, `${place}, items[${index}]`, generatedNames),
        );
    }
    if (typeof apiVersion === "string" && apiVersion.startsWith("kustomize.config.k8s.io/"))
        throw new SyntaxError(`${place}: a kustomization; use the output of \`kubectl kustomize\` instead`);
    const isGenerated = generatedNames && isRecord(metadata) && !isNamed;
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
        const value = attempt(() => parseExact(content.slice(start, index + 1)));
        if (value === undefined) return undefined;
        documents.push({ value, line: firstLine });
        start = index + 1;
    }
    return content.slice(start).trim() === "" ? documents : undefined;
}
