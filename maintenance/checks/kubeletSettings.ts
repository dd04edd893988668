import type { Observation } from "./facts/clusterFacts";
import { type Check, joinWithAnd, warning } from "../base/check";

/** Only a warning: the node keeps running with its previous settings. */
export const kubeletSettings: Check<Observation> = {
    name: "kubelet-settings",
    title: "no kubelet settings are waiting for a drain",

    findings: ({ facts }) =>
        Object.entries(facts.stagedKubeletFields).flatMap(([host, answer]) => {
            if (!answer.answered || answer.value.length === 0) return [];
            const found = `kubelet settings are staged: ${joinWithAnd(answer.value)}`;
            const next = "run `quorate upgrade` to apply them in a drain";
            return [warning({ subject: host, found, expected: "the declared settings", next })];
        }),
};
