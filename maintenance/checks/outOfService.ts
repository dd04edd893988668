import { drainOf } from "../ports/drains";
import { remediesFor } from "../ports/distributions/distribution";
import { querySucceeded, type QueryResult } from "./facts/queryResult";
import type { Observation } from "./facts/clusterFacts";
import { warning, type Check } from "../base/check";

/** Reports each worker that is out of service. No other check reports anything about such a worker. */
export const outOfService: Check<Pick<Observation, "inventory">> = {
    name: "out-of-service",
    title: "every worker is in service",

    findings: ({ inventory }) =>
        (inventory.outOfService ?? [])
            .filter((name) => !drainOf(inventory, name))
            .map((name) =>
                warning({
                    subject: name,
                    found: "the worker is out of service and was not checked",
                    expected: "in service",
                    next: remediesFor(inventory).editKey("when it is back, remove its `outOfService` key"),
                }),
            ),
};

/** The observation without what the API and the load balancers report about such workers. */
export function observedInService({ inventory, facts }: Observation): Observation {
    const isIn = ({ name }: { readonly name: string }): boolean => !inventory.outOfService?.includes(name);
    const balancers = Object.entries(facts.balancers).map(
        ([host, answer]) => [host, mapped(answer, (servers) => servers.filter(isIn))] as const,
    );
    return {
        inventory,
        facts: {
            ...facts,
            balancers: Object.fromEntries(balancers),
            kubernetes: mapped(facts.kubernetes, (all) => ({ ...all, nodes: all.nodes.filter(isIn) })),
            sandboxFailures: mapped(facts.sandboxFailures, (all) => all.filter(({ node }) => isIn({ name: node }))),
        },
    };
}

function mapped<T>(answer: QueryResult<T>, change: (value: T) => T): QueryResult<T> {
    return answer.answered ? querySucceeded(change(answer.value)) : answer;
}
