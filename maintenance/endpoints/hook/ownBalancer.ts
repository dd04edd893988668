import type { InventoryBalancerHook } from "../../../model/inventory";
import type { BalancerServer } from "../haproxy/haproxyOutput";
import { parseStates, serversOf } from "./hookOutput";
import { callHook } from "./hookProgram";

/** The user's own balancer as its hook tells of it. */
export interface OwnBalancer {
    servers(hook: InventoryBalancerHook): Promise<BalancerServer[]>;
}

/** Asks the program on this machine. */
export function openOwnBalancer(): OwnBalancer {
    return {
        async servers(hook) {
            const asked = serversOf(hook);
            return parseStates(await callHook(hook)("state", asked), asked);
        },
    };
}
