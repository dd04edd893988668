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
            const report = (but: string, expected: string, next: string) =>
                warning({ subject: host, found: `it was ${drainedText(drained)}${but}`, expected, next });
            if (drained.fence === "declared") {
                const next = `run \`quorate fence ${host}\` again, or with --is-off once you have turned it off; ${undrain}`;
                return report(", but is not confirmed to be off, so its pods are not released", "off", next);
            }
            if (uses.length === 0) return report("", "in service", undrain);
            const next = `run \`quorate drain ${host}\` again before you shut it down; ${undrain}`;
            return report(`, but ${joinWithAnd(uses)}`, "in service", next);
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
