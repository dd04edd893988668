import { valueOf } from "./facts/queryResult";
import type { Observation } from "./facts/clusterFacts";
import { problem, warning, type Check } from "../base/check";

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
