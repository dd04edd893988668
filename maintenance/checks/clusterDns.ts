import { dnsServiceName } from "../../model/inventory";
import { valueOf } from "./facts/queryResult";
import type { Observation } from "./facts/clusterFacts";
import { problem, type Check } from "../base/check";

/** The DNS Service resolves names. CoreDNS can be ready while its Service is missing or its Corefile is wrong. */
export const clusterDns: Check<Observation> = {
    name: "cluster-dns",
    title: "the cluster's DNS resolves names",

    findings({ inventory, facts }) {
        const failures = Object.values(facts.dnsFailures).flatMap((answer) => valueOf(answer) ?? []);
        // Without the API, CoreDNS is not the cause. A failure on only some control planes is not a cluster-wide
        // failure.
        if (!facts.kubernetes.answered || failures.length === 0 || failures.includes("")) return [];
        return [
            problem({
                subject: "DNS",
                found: `no control plane can resolve a Service's name: ${failures[0]}`,
                expected: `a reply from the Service kube-system/${dnsServiceName(inventory)}`,
                next: "find the cause with `quorate doctor`",
            }),
        ];
    },
};
