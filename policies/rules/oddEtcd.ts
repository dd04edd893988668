import { sendsText, hostTexts, sentValues } from "../graph/commands";
import { initialMembers } from "../graph/controlPlane";
import { finding } from "./finding";
import { stackRule } from "./rule";

/** One finding for each cluster: every member's command names the same list. */
export const oddEtcd = stackRule({
    name: "odd-etcd",
    wants: "etcd has an odd number of members.",
    why:
        "An even number of members adds a voter that can fail without adding fault tolerance. With more than " +
        "seven, writes get slower.",
    source: { title: "etcd FAQ", url: "https://etcd.io/docs/latest/faq/#why-an-odd-number-of-cluster-members" },
    advice: "Bootstrap the cluster with 3, 5 or 7 members.",
    level: "mandatory",
    severity: "high",
    settings: {
        minimum: { default: 3, minimum: 1, means: "minimum number of members" },
        maximum: { default: 7, minimum: 1, means: "maximum number of members" },
    },
    concerns: sendsText,
    reads: sentValues,
    check: (resources, { minimum, maximum }) => {
        const clusters = new Map(
            resources
                .flatMap(hostTexts)
                .map((given) => [initialMembers(given), given.resource] as const)
                .filter(([members]) => members.length > 0)
                .toReversed()
                .map(([members, resource]) => [members.join(), { members, resource }]),
        );
        return [...clusters.values()].toReversed().flatMap(({ members, resource }) => {
            const size = members.length;
            if (size % 2 === 1 && size >= minimum && size <= maximum) return [];
            const accepted = [size - 1, size + 1].filter((other) => other >= minimum && other <= maximum);
            const problem =
                size % 2 === 0 && accepted.length > 0
                    ? `an even number, which tolerates no more failures than ${size - 1}; write ` +
                      `${accepted.join(" or ")}`
                    : `expected an odd number from ${minimum} to ${maximum}`;
            const found = `${size} member${size === 1 ? "" : "s"} (${members.join(", ")})`;
            return finding(resource, `bootstraps etcd with ${found}, ${problem}`);
        });
    },
});
