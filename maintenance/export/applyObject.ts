import { isDeepStrictEqual } from "node:util";
import { amountOf } from "../../model/quantity";
import { isRecord } from "../../model/records";
import type { ApiCaller } from "../adapters/kubernetes/client/apiCaller";
import { createBody, objectIn, patchBody, readBody } from "../adapters/kubernetes/client/apiRequests";
import { collectionPath, type ApiResource } from "../adapters/kubernetes/client/apiResources";
import { parseExact } from "../adapters/kubernetes/client/exactJson";
import { ApiError, CONFLICT, orUndefined, type ApiCause } from "../ports/apiErrors";
import { type ApiObject, type FieldWriter, memberOf } from "./apiObject";
import { declared, withoutDebugContainers, withoutServerMetadata } from "./declared";
import { changedFields, conflictsBetween, type FieldConflict } from "./managedFields";

/** The field manager of an import. */
const IMPORT_MANAGER = "quorate-import";

const QUANTITY_PATH = /\.(limits|requests|hard|capacity|overhead|podFixed|target)\b|\.(sizeLimit|divisor)$/;

export interface ApplyOptions {
    /** Overwrites fields that other managers own. */
    readonly force: boolean;
    /** Whether the API server only validates the change, without storing it. */
    readonly dryRun: boolean;
}

/** The outcome for one object. */
export type Applied =
    | {
          readonly result: "created" | "changed" | "unchanged";
          /** Fields that the cluster stores with another value than the manifest has. Absent if there are none. */
          readonly differs?: readonly string[];
      }
    | { readonly result: "conflict"; readonly conflicts: readonly FieldConflict[] };

/** What a list can show of a manifest's object. */
export type Listed = "absent" | "unchanged";

/** Whether an export of the stored object would be this manifest. */
export function isUnchanged(stored: ApiObject, manifest: ApiObject): boolean {
    return isDeepStrictEqual(declared(stored), withoutDebugContainers(withoutServerMetadata(manifest)));
}

/**
 * Valid objects that server-side apply cannot write: duplicate keys in a list (kubernetes/kubernetes#113482), a size that leaves no
 * room for managedFields (only other requests drop them and retry), and keys that are too long for its YAML parser.
 */
const CANNOT_APPLY =
    /duplicate entries for key|associative list|request is too large|larger than max|error decoding (patch|YAML)/;

/**
 * Creates or updates an object atomically. An object that would not change is not written, because even that would make the import
 * an owner of its fields.
 * @param listed what a recent list has shown of the object, which saves reading it
 * @throws ApiError for any refusal except a conflict
 */
export async function applyObject(
    api: ApiCaller,
    resource: ApiResource,
    manifest: ApiObject,
    { force, dryRun }: ApplyOptions,
    listed?: Listed,
): Promise<Applied> {
    if (listed === "unchanged") return { result: listed };
    const wanted = withoutServerMetadata(manifest);
    const object = withoutDebugContainers(wanted);
    const collection = collectionPath(resource, object.metadata.namespace);
    const path = `${collection}/${encodeURIComponent(object.metadata.name)}`;
    const outcome = (result: "created" | "changed" | "unchanged", stored: ApiObject): Applied => {
        const differs = differences(wanted, stored);
        return { result, ...(differs.length > 0 && { differs }) };
    };
    const fresh = listed === "absent" ? await createIfAbsent(api, path, object, dryRun) : undefined;
    if (fresh !== undefined) return outcome("created", fresh);
    const before = await orUndefined(
        readBody(api, { path }).then((body) => objectIn<ApiObject>(body, path, parseObject)),
    );
    if (before === undefined) {
        const created = await patchBody(api, "apply", { path, query: query(dryRun), object }).catch(
            (error: unknown) => {
                if (!cannotApply(error)) throw error;
                return createBody(api, { path: collection, query: query(dryRun), object });
            },
        );
        return outcome("created", parseObject(created));
    }
    if (isUnchanged(before, manifest)) return { result: "unchanged" };
    const preview = await update(api, path, object, before, { force, dryRun: true });
    if ("conflicts" in preview) return { result: "conflict", conflicts: preview.conflicts };
    // A controller can update the status between the two requests.
    const content = (one: ApiObject) => ({
        ...withoutServerMetadata(one),
        ...(!("status" in object) && { status: null }),
    });
    if (isDeepStrictEqual(content(before), content(preview.stored))) return outcome("unchanged", before);
    if (dryRun) return outcome("changed", preview.stored);
    const written = await update(api, path, object, before, { force, dryRun });
    if ("conflicts" in written) return { result: "conflict", conflicts: written.conflicts };
    await releaseUnchangedFields(api, path, before, written.stored);
    return outcome("changed", written.stored);
}

/**
 * Creates an object with server-side apply. No object has the resourceVersion 1, so one that has appeared meanwhile is not
 * changed; a creation ignores it.
 * @returns undefined after any refusal, which the usual requests then handle
 */
async function createIfAbsent(
    api: ApiCaller,
    path: string,
    wanted: ApiObject,
    dryRun: boolean,
): Promise<ApiObject | undefined> {
    const object = { ...wanted, metadata: { ...wanted.metadata, resourceVersion: "1" } };
    try {
        return parseObject(await patchBody(api, "apply", { path, query: query(dryRun), object }));
    } catch (error) {
        if (error instanceof ApiError) return undefined;
        throw error;
    }
}

type Updated = { readonly stored: ApiObject } | { readonly conflicts: readonly FieldConflict[] };

/** Server-side apply, or else a merge patch. The merge patch detects conflicts only in a dry run, which must come first. */
async function update(
    api: ApiCaller,
    path: string,
    object: ApiObject,
    before: ApiObject,
    { force, dryRun }: ApplyOptions,
): Promise<Updated> {
    const ofOthers = (all: readonly FieldConflict[]) => all.filter(({ manager }) => manager !== IMPORT_MANAGER);
    try {
        const forced = { ...query(dryRun), force: `${force}` };
        return { stored: parseObject(await patchBody(api, "apply", { path, query: forced, object })) };
    } catch (error) {
        if (cannotApply(error)) {
            const stored = parseObject(await patchBody(api, "merge", { path, query: query(dryRun), object }));
            const conflicts = dryRun && !force ? ofOthers(conflictsBetween(before, stored)) : [];
            return conflicts.length > 0 ? { conflicts } : { stored };
        }
        const all = error instanceof ApiError && error.code === CONFLICT ? error.causes.flatMap(conflictOf) : [];
        if (all.length === 0 || force) throw error;
        if (ofOthers(all).length > 0) return { conflicts: ofOthers(all) };
        // The API server treats an earlier create or merge patch of the import as another manager.
        return update(api, path, object, before, { force: true, dryRun });
    }
}

/**
 * Server-side apply makes the import a co-owner of every field in the manifest, so the next `pulumi up` or `helm upgrade` would
 * conflict on any of them. This keeps only the fields that an import has actually set.
 */
async function releaseUnchangedFields(
    api: ApiCaller,
    path: string,
    before: ApiObject,
    after: ApiObject,
): Promise<void> {
    const isOurs = ({ manager, operation }: FieldWriter) => manager === IMPORT_MANAGER && operation === "Apply";
    const entries = after.metadata.managedFields ?? [];
    const index = entries.findIndex(isOurs);
    const owned = entries[index]?.fieldsV1;
    if (owned === undefined) return;
    const kept = changedFields(owned, before, after, before.metadata.managedFields?.find(isOurs)?.fieldsV1);
    if (isDeepStrictEqual(kept, owned)) return;
    const entry = `/metadata/managedFields/${index}`;
    const object = [
        { op: "test", path: `${entry}/manager`, value: IMPORT_MANAGER },
        { op: "replace", path: `${entry}/fieldsV1`, value: kept },
    ];
    await patchBody(api, "json", { path, query: { fieldManager: IMPORT_MANAGER }, object }).catch((error: unknown) => {
        if (!(error instanceof ApiError)) throw error;
        throw new ApiError(
            error.code,
            `updated, but ${IMPORT_MANAGER} still co-owns all its fields: ${error.reason}`,
            [],
        );
    });
}

function query(dryRun: boolean): Readonly<Record<string, string>> {
    return { fieldManager: IMPORT_MANAGER, fieldValidation: "Strict", ...(dryRun && { dryRun: "All" }) };
}

function cannotApply(error: unknown): boolean {
    return error instanceof ApiError && !error.isDenial && CANNOT_APPLY.test(error.reason);
}

function parseObject(body: Buffer): ApiObject {
    return parseExact(body.toString()) as ApiObject;
}

/** The server names the manager only in its message: `conflict with "helm" using apps/v1`. */
function conflictOf({ reason, message, field }: ApiCause): readonly FieldConflict[] {
    if (reason !== "FieldManagerConflict") return [];
    return [{ field, manager: /"([^"]*)"/.exec(message)?.[1] ?? message }];
}

/**
 * The fields of a manifest that the cluster did not store as written, for example because a mutating webhook changed them. Fields
 * that the cluster added, such as defaults, are not differences. Pure.
 */
export function differences(manifest: ApiObject, stored: ApiObject): readonly string[] {
    // The API server ignores the status, and moves a Secret's stringData into its data.
    const ignored = manifest.kind === "Secret" ? ["status", "stringData"] : ["status"];
    const compared = Object.fromEntries(Object.entries(manifest).filter(([key]) => !ignored.includes(key)));
    return differing(compared, stored, "");
}

function differing(wanted: unknown, stored: unknown, path: string): readonly string[] {
    if (isRecord(wanted))
        return Object.entries(wanted).flatMap(([key, inner]) =>
            differing(inner, memberOf(stored, key), `${path}.${key}`),
        );
    if (Array.isArray(wanted)) {
        const items: readonly unknown[] = Array.isArray(stored) ? stored : [];
        // Admission can insert elements, such as a sidecar container, and these shift the rest.
        const added = Math.max(0, items.length - wanted.length);
        return wanted.flatMap((item, index) => {
            const at = (candidate: unknown) => differing(item, candidate, `${path}[${index}]`);
            const isStored = items.slice(index, index + added + 1).some((candidate) => at(candidate).length === 0);
            return isStored ? [] : at(items[index]);
        });
    }
    return isEquivalent(wanted, stored, path) ? [] : [path];
}

/** Built-in kinds omit zero values, default null and "", and store quantities in canonical form. */
function isEquivalent(wanted: unknown, stored: unknown, path: string): boolean {
    if (wanted === stored || wanted === null || wanted === "" || (!wanted && stored === undefined)) return true;
    const isQuantity = typeof stored === "string" && QUANTITY_PATH.test(path);
    const [one, other] = [wanted, stored].map((value) => amountOf(String(value))?.toPrecision(15));
    return isQuantity && one !== undefined && one === other;
}
