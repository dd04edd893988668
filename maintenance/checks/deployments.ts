import { valueOf } from "../facts/answer";
import type { Observation } from "../facts/clusterFacts";
import { problem, warning, type Check } from "./check";

/** Deployments of kube-system have pods that are ready: without CoreDNS no application finds another one. One of several may just move. */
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
