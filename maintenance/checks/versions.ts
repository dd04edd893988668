import type { Observation } from "../facts/clusterFacts";
import { observedVersions } from "../facts/observedVersions";
import { problem, type Check } from "./check";

/** Everything runs in the declared version. */
export const versions: Check<Observation> = {
    name: "versions",
    title: "every component has the declared version",

    findings: (observation) =>
        observedVersions(observation)
            .filter(({ matches }) => !matches)
            .map(({ host, component, found, expected }) =>
                problem({
                    subject: host,
                    found: `${component} is ${found}`,
                    expected,
                    next: "run `quorate upgrade`, or declare the version that runs",
                }),
            ),
};
