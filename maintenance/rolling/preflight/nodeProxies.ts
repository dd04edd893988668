import { shortList } from "../../base/shortList";
import { blocker } from "../../base/check";
import { NODE_PROXY_GAP } from "../../ports/gaps";
import { plannedHosts } from "../../engine/plan";
import type { PreflightCheck } from "./check";

/** A control plane goes down only if the proxy of each node reaches another one. */
export const nodeProxies: PreflightCheck = {
    name: "the nodes' API proxies",
    evaluate: ({ facts: { gaps = [] }, plan, settings }) =>
        gaps
            .filter(({ id }) => id === NODE_PROXY_GAP && !settings.acceptDowntime)
            .filter(({ affects }) => affects.some((host) => plannedHosts(plan).includes(host)))
            .map(({ hosts, problem, next }) =>
                blocker(`on ${shortList(hosts)}, ${problem}`, `${next}, or pass --accept-downtime`),
            ),
};
