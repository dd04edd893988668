import type { ClusterInventory } from "../../../model/inventory";
import type { ServiceReadings } from "../../ports/services";
import type { ApiCaller } from "./client/apiCaller";
import { loadBalancedServices } from "./loadBalancedServices";
import { movableIngress } from "./movableIngress";

/** Services over the Kubernetes API. */
export function openServiceReadings(api: ApiCaller, inventory: ClusterInventory): ServiceReadings {
    return { movableIngress: () => movableIngress(api, inventory), loadBalanced: () => loadBalancedServices(api) };
}
