import type { V1ConfigMap } from "@kubernetes/client-node";
import { type ClusterInventory, INVENTORY_RECORD, parseInventory } from "../../../model/inventory";
import { orUndefined, type ApiCaller } from "./apiCaller";
import { readJson } from "./apiRead";

/**
 * The inventory that the last `pulumi up` left in the cluster; undefined when it was of a version that left none. Without the hook of
 * a balancer: whoever may write into the cluster must not choose what runs on the operator's machine.
 */
export async function readInventoryRecord(api: ApiCaller): Promise<ClusterInventory | undefined> {
    const { namespace, name, key } = INVENTORY_RECORD;
    const found = await orUndefined(readJson<V1ConfigMap>(api, `/api/v1/namespaces/${namespace}/configmaps/${name}`));
    const text = found?.data?.[key];
    if (text === undefined) return undefined;
    const { balancerHook: _, ...inventory } = parseInventory(JSON.parse(text), `ConfigMap ${namespace}/${name}`);
    return inventory;
}
