import { inventoryNodes } from "../../model/inventory";
import { distributionOf } from "../ports/distributions/distribution";
import { valueOf } from "./facts/queryResult";
import type { Observation } from "./facts/clusterFacts";
import { drifted } from "./balancerServers";
import { programWith } from "../adapters/loadBalancers/balancerWords";
import { problem, type Check, type Finding } from "../base/check";

/**
 * There are no nodes or load balancer servers other than the declared ones, and each server has its declared address.
 * This is not a gate: an undeclared one blocks no host.
 */
export const undeclared: Check<Observation> = {
    name: "undeclared",
    title: "there are no nodes and no servers but the declared ones",

    findings: (observation) => [...nodes(observation), ...servers(observation)],
};

function nodes({ inventory, facts }: Observation): Finding[] {
    // With a cluster file, the check `cluster-file` already reports undeclared nodes.
    if (!distributionOf(inventory).pinsHosts) return [];
    const declared = inventoryNodes(inventory).map(({ name }) => name);
    return (valueOf(facts.kubernetes)?.nodes ?? [])
        .filter(({ name }) => !declared.includes(name))
        .map(({ name }) =>
            problem({
                subject: name,
                found: "the node is not in the inventory",
                expected: "only declared nodes",
                next: `add the host to the configuration, or drain it and \`kubectl delete node ${name}\``,
            }),
        );
}

function servers({ inventory, facts }: Observation): Finding[] {
    return inventory.loadBalancers.flatMap(({ host, backends }) =>
        (valueOf(facts.balancers[host]) ?? []).flatMap(({ backend, name, address, port }) => {
            const servers = backends.find((one) => one.name === backend)?.servers;
            const declared = servers?.find((server) => server.name === name);
            if (servers === undefined || (declared?.address === address && declared.port === port)) return [];
            const where = declared && `at ${address}:${port} and not at ${declared.address}:${declared.port}`;
            const found = `server ${backend}/${name} is ${where ?? "not in the inventory"}`;
            return drifted(host, found, programWith(inventory, host, backend));
        }),
    );
}
