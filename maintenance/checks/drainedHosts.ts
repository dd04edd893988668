import { drainedText } from "../ports/drains";
import { isServing } from "../ports/balancers";
import type { SharedFacts } from "./facts/sharedFacts";
import { type Check, joinWithAnd, warning } from "../base/check";

/** Reports drained hosts. It reads `unfiltered`, the facts that still include hosts that are out of service. */
export const drainedHosts: Check<{ readonly unfiltered?: SharedFacts }> = {
    name: "drained",
    title: "no host is drained",

    findings: ({ unfiltered: facts }) =>
        facts?.inventory.drained?.map((drained) => {
            const { host } = drained;
            const uses = usesOf(host, facts);
            const undrain = `after the repair, run \`quorate undrain ${host}\``;
            if (drained.fence === "declared")
                return warning({
                    subject: host,
                    found: `it was ${drainedText(drained)}, but is not confirmed to be off, so its pods are not released`,
                    expected: "off",
                    next: `run \`quorate fence ${host}\` again, or with --is-off once you have turned it off; ${undrain}`,
                });
            return warning({
                subject: host,
                found: `it was ${drainedText(drained)}${uses.length === 0 ? "" : `, but ${joinWithAnd(uses)}`}`,
                expected: "in service",
                next:
                    uses.length === 0
                        ? undrain
                        : `run \`quorate drain ${host}\` again before you shut it down; ${undrain}`,
            });
        }) ?? [],
};

function usesOf(host: string, { balancers, addressOwners, etcd, nodes }: SharedFacts): string[] {
    const using = balancers.filter(({ servers }) =>
        servers.some((server) => server.host === host && isServing(server)),
    );
    const isOpen = typeof nodes !== "string" && nodes.some(({ name, cordoned }) => name === host && !cordoned);
    return [
        ...using.map(({ balancer }) => `is in rotation on ${balancer}`),
        ...(addressOwners.includes(host) ? ["holds the VIP"] : []),
        ...(typeof etcd !== "string" && etcd.leader === host ? ["is the etcd leader"] : []),
        ...(isOpen ? ["is not cordoned"] : []),
    ];
}
