import type { V1ConfigMap } from "@kubernetes/client-node";
import { type ClusterInventory, INVENTORY_RECORD, parseInventory } from "../../../model/inventory";
import { orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { readJson } from "./client/apiRequests";

/**
 * The inventory that the last `pulumi up` stored in the cluster; undefined if that version stored none. The load
 * balancer hook is dropped: write access to the cluster must not let anyone choose what runs on the operator's machine.
 */
export async function readInventoryRecord(api: ApiCaller): Promise<ClusterInventory | undefined> {
    const { namespace, name, key } = INVENTORY_RECORD;
    const found = await orUndefined(readJson<V1ConfigMap>(api, `/api/v1/namespaces/${namespace}/configmaps/${name}`));
    const text = found?.data?.[key];
    if (text === undefined) return undefined;
    const { balancerHook: _, ...inventory } = parseInventory(JSON.parse(text), `ConfigMap ${namespace}/${name}`);
    return inventory;
}
