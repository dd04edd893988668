import { inventoryBalancers } from "../../model/inventory";
import { whyUnready, type Observation } from "./facts/clusterFacts";
import { unreachablePhrases } from "../adapters/loadBalancers/balancerWords";
import { problem, type Check, type Finding } from "../base/check";

/** The API is ready through each load balancer and through the endpoint, with the cluster's certificate. */
export const apiEndpoint: Check<Observation> = {
    name: "api-endpoint",
    title: "the API is ready through every balancer and at its endpoint, by address and by name",

    findings: ({ inventory, facts }) => [
        ...inventoryBalancers(inventory).flatMap(({ name }) =>
            unreadyFindings(
                whyUnready(facts.apiServers.throughBalancer[name]),
                name,
                "the API through this load balancer",
                `check the load balancer's servers, and ${unreachablePhrases(inventory, name).advice}`,
            ),
        ),
        ...unreadyFindings(
            whyUnready(facts.apiServers.endpoint),
            `endpoint ${inventory.endpoint.address}:${inventory.endpoint.port}`,
            "the API",
            inventory.hosts.some(({ address }) => address === inventory.endpoint.address)
                ? "check the host with this address; until it is back, point clients at another control plane"
                : "check which load balancer owns the VIP, and whether its servers are up",
        ),
        ...unreadyFindings(
            whyUnready(facts.apiServers.byName),
            `endpoint ${inventory.endpoint.name}:${inventory.endpoint.port}`,
            "the API",
            `point the name to ${inventory.endpoint.address} in DNS`,
        ),
    ],
};

function unreadyFindings(why: string | undefined, subject: string, what: string, next: string): Finding[] {
    if (why === undefined) return [];
    const expected = "200 from /readyz and the cluster's certificate";
    return [problem({ subject, found: `${what} is not ready (${why})`, expected, next })];
}
