import { inventoryNodes } from "../../model/inventory";
import { shortList } from "../base/shortList";
import type { Observation } from "./facts/clusterFacts";
import { valueOf } from "./facts/queryResult";
import { type Check, warning } from "../base/check";

/**
 * No two nodes have the same hostname, by which API servers, leaders and NFS clients identify themselves. This is not a
 * gate, because the fix needs a reboot.
 */
export const uniqueHostnames: Check<Observation> = {
    name: "hostnames",
    title: "each node has its own hostname",

    findings({ inventory, facts }) {
        const used = inventoryNodes(inventory).flatMap(({ name }) =>
            (valueOf(facts.hostnames[name]) ?? []).map((hostname) => ({ name, hostname })),
        );
        return [...Map.groupBy(used, ({ hostname }) => hostname)]
            .filter(([, nodes]) => nodes.length > 1)
            .map(([hostname, nodes]) =>
                warning({
                    subject: shortList(nodes.map(({ name }) => name)),
                    found: `they use the same hostname, ${hostname}`,
                    expected: "",
                    next: "on each of them, run `hostnamectl set-hostname NAME` with its node's name; then run `quorate reboot`",
                }),
            );
    },
};
