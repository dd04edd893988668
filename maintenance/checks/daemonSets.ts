import { valueOf } from "./facts/queryResult";
import type { Observation } from "./facts/clusterFacts";
import { problem, type Check } from "../base/check";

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
