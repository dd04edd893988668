import { compileCondition, type Fields, fieldText } from "../../../model/expression";
import type { ClusterInventory } from "../../../model/inventory";
import { type ResourceCheck, resourceChecks } from "../../../model/resourceChecks";
import type { HealthResult } from "../../ports/health";
import { orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { collectionPath, orUnreadable, resourcesOf } from "./client/apiResources";
import type { MetadataOnly } from "../../ports/clusterReads";
import { readEach } from "../../base/concurrently";
import { selectorText } from "../../drain/objects/labelSelector";
import { listPages } from "./client/freshReads";

/** Evaluates the built-in and the declared health checks. @throws NoAnswerError when no API server responds */
export async function healthResults(
    api: ApiCaller,
    declared: ClusterInventory["healthChecks"],
): Promise<HealthResult[]> {
    const results = await readEach(resourceChecks(declared), async (check) => {
        const found = await orUnreadable(check.name, () => evaluate(api, check));
        return "why" in found ? withoutObject(check, `cannot be read (${found.why})`) : found;
    });
    return results.flat();
}

async function evaluate(api: ApiCaller, check: ResourceCheck): Promise<HealthResult[]> {
    const { apiVersion, kind, namespace, objectName, selector = {}, updateField } = check;
    const resource = (await orUndefined(resourcesOf(api, apiVersion)))?.find((served) => served.kind === kind);
    if (resource === undefined)
        return check.isBuiltIn ? [] : withoutObject(check, `is not a kind of ${apiVersion} in this cluster`);
    const labelSelector = selectorText({ matchLabels: selector });
    const query = {
        ...(labelSelector !== "" && { labelSelector }),
        ...(objectName !== undefined && { fieldSelector: `metadata.name=${objectName}` }),
    };
    const path = collectionPath(resource, resource.namespaced ? namespace : undefined);
    const objects = await listPages<Fields & MetadataOnly>(api, { path, query });
    if (objects.length === 0) return nothingSelected(check, Object.values(query).join());
    const failureOf = compileCondition(check.expression);
    return objects.map((object) => ({
        check,
        object: `${kind} ${[object.metadata?.namespace, object.metadata?.name].filter(Boolean).join("/")}`,
        failure: failureOf(object),
        warnings: check.warnings?.(object),
        updated: updateField && fieldText(object, updateField),
    }));
}

function nothingSelected(check: ResourceCheck, selection: string): HealthResult[] {
    if (check.allowEmpty ?? check.isBuiltIn) return withoutObject(check, undefined);
    const words = [
        selection && `with ${selection}`,
        check.namespace && `in namespace ${check.namespace}`,
        "does not exist",
    ];
    return withoutObject(check, `${words.filter(Boolean).join(" ")} (set allowEmpty if that is expected)`);
}

function withoutObject(check: ResourceCheck, failure: string | undefined): HealthResult[] {
    return [{ check, object: check.kind, failure }];
}
