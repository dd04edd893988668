import { randomBytes } from "node:crypto";
import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import type { NodeEvents } from "../../ports/nodes";
import { openApiCaller } from "../kubernetes/client/apiCaller";
import { writeJson } from "../kubernetes/client/apiRequests";
import { apiServers, type ClusterAccess } from "../kubernetes/client/kubeconfig";

/** Short, because a run waits for its last Event before it exits. */
const TIMEOUT = Duration.seconds(2);

/** Events as kubelet writes them: in the namespace `default`, with the node's name as its UID. */
export function openNodeEvents(access: ClusterAccess, inventory: ClusterInventory): NodeEvents {
    const api = openApiCaller(access, apiServers(access, inventory), TIMEOUT);
    return async ({ node, type, reason, message }) => {
        const now = new Date().toISOString();
        const object = {
            metadata: { name: `${node}.${randomBytes(8).toString("hex")}` },
            involvedObject: { apiVersion: "v1", kind: "Node", name: node, uid: node },
            source: { component: "quorate" },
            ...{ type, reason, message, count: 1, firstTimestamp: now, lastTimestamp: now },
        };
        await writeJson(api, "POST", { path: "/api/v1/namespaces/default/events", object }).catch(() => undefined);
    };
}
