import type { Observation } from "./facts/clusterFacts";
import { type Check, warning } from "../base/check";

/** Only a warning: a copy does no harm until the manifest changes. */
export const manifestCopies: Check<Observation> = {
    name: "manifest-copies",
    title: "each static pod of the control plane has only one manifest",

    findings: ({ facts }) =>
        Object.entries(facts.controlPlaneServices).flatMap(([host, answer]) =>
            (answer.answered ? answer.value.manifestCopies : []).map((file) =>
                warning({
                    subject: host,
                    found: `${file} defines a static pod of the control plane, and kubelet may run it instead of the manifest`,
                    expected: "one file for each static pod",
                    next: "move the file out of /etc/kubernetes/manifests",
                }),
            ),
        ),
};
