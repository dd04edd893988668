import { dnsServiceName } from "../../model/inventory";
import { type Check, problem, warning } from "../base/check";
import type { Observation } from "./facts/clusterFacts";
import { valueOf } from "./facts/queryResult";

/** Every DaemonSet has a ready pod on each of its nodes (TRAPS 33). */
export const daemonSets: Check<Observation> = {
    name: "daemonsets",
    title: "every DaemonSet is ready on its nodes",

    findings({ facts }) {
        const { daemonSets = [], nodes = [] } = valueOf(facts.kubernetes) ?? {};
        // Each node that is not Ready explains one unready pod.
        const down = nodes.filter(({ ready }) => !ready);
        return daemonSets
            .filter(({ desired, ready }) => ready < desired)
            .map(({ namespace, name, desired, ready }) =>
                problem({
                    subject: `DaemonSet ${namespace}/${name}`,
                    ...(down[0] && desired - ready <= down.length && { host: down[0].name }),
                    found: `${ready} of ${desired} pods are ready`,
                    expected: `${desired} ready`,
                    next: `find the unready pods with \`kubectl -n ${namespace} get pods -o wide\``,
                }),
            );
    },
};

/**
 * The Deployments in kube-system, such as CoreDNS, have ready pods. A missing replica among several is only a warning,
 * because it may just be moving.
 */
export const deployments: Check<Observation> = {
    name: "deployments",
    title: "every Deployment of kube-system is ready",

    findings: ({ facts }) =>
        (valueOf(facts.kubernetes)?.deployments ?? [])
            .filter(({ desired, ready }) => ready < desired)
            .map(({ namespace, name, desired, ready }) =>
                (ready === 0 ? problem : warning)({
                    subject: `Deployment ${namespace}/${name}`,
                    found: `${ready} of ${desired} pods are ready`,
                    expected: `${desired} ready`,
                    next: `find the unready pods with \`kubectl -n ${namespace} get pods -o wide\``,
                }),
            ),
};

/** The DNS Service resolves names. CoreDNS can be ready while its Service is missing or its Corefile is wrong. */
export const clusterDns: Check<Observation> = {
    name: "cluster-dns",
    title: "the cluster's DNS resolves names",

    findings({ inventory, facts }) {
        const failures = Object.values(facts.dnsFailures).flatMap((answer) => (answer.answered ? [answer.value] : []));
        // Without the API, CoreDNS is not the cause. A failure on only some control planes is not a cluster-wide
        // failure.
        if (!facts.kubernetes.answered || failures.length === 0 || failures.includes(undefined)) return [];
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
