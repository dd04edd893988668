import { UPDATE_FILE } from "../ports/fileDifference";
import type { Observation } from "./facts/clusterFacts";
import { problem, type Check } from "../base/check";

/** A cluster file still describes its cluster. Runs are refused while it does not. */
export const clusterFile: Check<Observation> = {
    name: "cluster-file",
    title: "the cluster file matches the cluster",

    findings: ({ facts }) =>
        (facts.fileDifferences ?? []).map(({ subject, found }) =>
            problem({ subject, found, expected: "the file to match the cluster", next: UPDATE_FILE }),
        ),
};
