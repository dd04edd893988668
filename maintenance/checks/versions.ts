import type { Observation } from "./facts/clusterFacts";
import { observedVersions, runsActiveRelease } from "./facts/observedVersions";
import { problem, type Check, warning } from "../base/check";

/** Every component runs the declared version. One that is waiting for `quorate upgrade` is only a warning. */
export const versions: Check<Observation> = {
    name: "versions",
    title: "every component has the declared version",

    findings: (observation) =>
        observedVersions(observation)
            .filter(({ matches }) => !matches)
            .map((version) => {
                const { host, component, found, expected } = version;
                const finding = { subject: host, found: `${component} is ${found}`, expected };
                return runsActiveRelease(observation, version)
                    ? warning({ ...finding, next: "run `quorate upgrade` to activate the staged release" })
                    : problem({
                          ...finding,
                          next: "if an upgrade was interrupted, finish it; otherwise declare the version that runs",
                      });
            }),
};
