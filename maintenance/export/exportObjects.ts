import { ConfigError } from "../../model/configError";
import type { ApiCaller } from "../adapters/kubernetes/client/apiCaller";
import {
    collectionPath,
    groupResource,
    orUnreadable,
    preferred,
    readApis,
    type ApiResource,
} from "../adapters/kubernetes/client/apiResources";
import { parseExact } from "../adapters/kubernetes/client/exactJson";
import { listPages } from "../adapters/kubernetes/client/freshReads";
import { objectKey, objectLabel, type ApiObject } from "./apiObject";
import { declared } from "./declared";
import type { WriteObject } from "./exportFolder";
import { KINDS_LEFT_OUT, SECRETS, exclusionRule } from "./exclusions";
import { objectFile } from "./objectFile";

/** Which objects are exported. */
export interface ExportChoice {
    /** Only these namespaces and their objects; everything if empty. */
    readonly namespaces: readonly string[];
    /** A label selector, as for `kubectl --selector`. */
    readonly selector: string | undefined;
    readonly secrets: boolean;
}

/** Objects that were left out for one reason, or from which one field was removed. */
export interface Omission {
    /** Absent if the whole objects were left out. */
    readonly field?: string;
    readonly why: string;
    /** Such as `Service shop/web`. */
    readonly objects: readonly string[];
}

/** What an export holds, and what it does not. */
export type ExportSummary = Awaited<ReturnType<typeof exportObjects>>;

const NAMESPACES: ApiResource = {
    apiVersion: "v1",
    name: "namespaces",
    kind: "Namespace",
    namespaced: false,
    verbs: [],
};
const AUTOSCALERS = "horizontalpodautoscalers.autoscaling";
const NEEDED = ["list", "create"];

/**
 * Writes a file for each object that could be applied to another cluster. With a selector, the namespaces of the
 * matching objects are exported too.
 * @param begin called before each kind; it can stop the export by throwing
 * @throws ConfigError for a namespace that does not exist
 */
export async function exportObjects(
    api: ApiCaller,
    choice: ExportChoice,
    write: WriteObject,
    begin: (kind: string) => void,
) {
    const { resources, silent } = await readApis(api);
    const kinds = preferred(resources).filter(({ verbs }) => NEEDED.every((verb) => verbs.includes(verb)));
    const notRead = { ...KINDS_LEFT_OUT, ...(choice.secrets ? {} : SECRETS) };
    const sorter = new ExportWriter(write);
    const unreachable = [...silent];
    const namespaces = await listObjects(api, NAMESPACES, {});
    refuseUnknown(choice, namespaces);
    // Autoscalers come first, because they decide whether their targets keep spec.replicas.
    const rank = (kind: ApiResource) => (groupResource(kind) === AUTOSCALERS ? 0 : 1);
    for (const kind of kinds.toSorted((one, other) => rank(one) - rank(other))) {
        const name = groupResource(kind);
        const isChosen = kind.namespaced || choice.namespaces.length === 0;
        if (!isChosen || notRead[name] !== undefined || name === groupResource(NAMESPACES)) continue;
        begin(name);
        const objects = await orUnreadable(name, () => listChosen(api, kind, choice));
        if ("why" in objects) unreachable.push(objects);
        else for (const object of objects) await sorter.take(kind, object);
    }
    for (const namespace of namespaces) {
        const { name } = namespace.metadata;
        const isChosen = choice.namespaces.length === 0 || choice.namespaces.includes(name);
        const isNeeded = choice.selector === undefined || sorter.namespaces.has(name);
        if (isChosen && isNeeded) await sorter.take(NAMESPACES, namespace);
    }
    const served = new Set(kinds.map(groupResource));
    return {
        /** Objects by kind, such as `deployments.apps`. */
        written: sorted(sorter.written),
        /** Objects by reason. */
        leftOut: sorted(sorter.leftOut),
        /** The omitted objects and fields that a user may have written. */
        omitted: sorter.omissions(),
        /** Kinds that are never read, by name, with the reason. */
        notRead: Object.fromEntries(Object.entries(notRead).filter(([name]) => served.has(name))),
        /** The API groups and kinds that could not be read. */
        silent: unreachable,
    };
}

/** Writes the objects that belong in an export, and counts both those and the excluded ones. */
class ExportWriter {
    readonly written = new Map<string, number>();
    readonly leftOut = new Map<string, number>();
    /** The namespaces of the written objects. */
    readonly namespaces = new Set<string>();
    private readonly omitted = new Map<string, Omit<Omission, "objects"> & { readonly objects: Set<string> }>();
    private readonly autoscaled = new Set<string>();

    constructor(private readonly write: WriteObject) {}

    async take(kind: ApiResource, object: ApiObject): Promise<void> {
        const name = groupResource(kind);
        if (name === AUTOSCALERS) this.noteTarget(object);
        const rule = exclusionRule(object);
        if (rule !== undefined) {
            if (rule.isNotable === true) this.omit(object, { why: rule.why });
            return count(this.leftOut, rule.key);
        }
        const hasAutoscaler = this.autoscaled.has(objectKey(object));
        const exported = declared(object, hasAutoscaler, (removed) => this.omit(object, removed));
        await this.write(objectFile(kind, exported), name in SECRETS);
        count(this.written, name);
        this.namespaces.add(object.metadata.namespace ?? "");
    }

    omissions(): readonly Omission[] {
        return [...this.omitted.values()].map((omission) => ({ ...omission, objects: [...omission.objects] }));
    }

    private omit(object: ApiObject, omission: Omit<Omission, "objects">): void {
        const key = `${omission.field} ${omission.why}`;
        const entry = this.omitted.getOrInsert(key, { ...omission, objects: new Set<string>() });
        entry.objects.add(objectLabel(object));
    }

    private noteTarget({ metadata, spec }: ApiObject): void {
        const { apiVersion = "v1", kind, name } = (spec as AutoscalerSpec).scaleTargetRef;
        this.autoscaled.add(objectKey({ apiVersion, kind, metadata: { ...metadata, name } }));
    }
}

interface AutoscalerSpec {
    readonly scaleTargetRef: { readonly apiVersion?: string; readonly kind: string; readonly name: string };
}

function count(counts: Map<string, number>, key: string): void {
    counts.set(key, (counts.get(key) ?? 0) + 1);
}

function sorted(counts: ReadonlyMap<string, number>): Record<string, number> {
    return Object.fromEntries([...counts].toSorted(([one], [other]) => one.localeCompare(other)));
}

async function listChosen(api: ApiCaller, kind: ApiResource, choice: ExportChoice): Promise<readonly ApiObject[]> {
    const query = choice.selector === undefined ? {} : { labelSelector: choice.selector };
    if (choice.namespaces.length === 0) return listObjects(api, kind, query);
    const found = [];
    for (const namespace of choice.namespaces) found.push(await listObjects(api, kind, query, namespace));
    return found.flat();
}

/** Lists objects with their `managedFields`, and sets `kind` on each, which lists of built-in kinds omit. */
export async function listObjects(
    api: ApiCaller,
    kind: ApiResource,
    query: Readonly<Record<string, string>>,
    namespace?: string,
): Promise<readonly ApiObject[]> {
    const question = { path: collectionPath(kind, namespace), query };
    const items = await listPages<ApiObject>(api, question, (body) => parseExact(body.toString()));
    return items.map((item) => Object.assign({ apiVersion: kind.apiVersion, kind: kind.kind }, item));
}

function refuseUnknown({ namespaces }: ExportChoice, found: readonly ApiObject[]): void {
    const unknown = namespaces.filter((wanted) => !found.some(({ metadata }) => metadata.name === wanted));
    if (unknown.length === 0) return;
    const message = "the cluster has no such namespace; list them with `kubectl get namespaces`";
    throw new ConfigError(
        "command line",
        unknown.map((name) => ({ path: `--namespace ${name}`, message })),
    );
}
