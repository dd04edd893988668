import type { DisruptionFacts } from "../../facts/disruption/disruptionFacts";
import { against, stays, type Check } from "../check";

/** With `--only-required`, every selected host can report whether it needs a reboot. */
export const rebootNeeds: Check<DisruptionFacts> = {
    name: "reboot-needs",
    title: "with `--only-required`, every host that goes can tell whether it needs a reboot",

    findings: (view) =>
        view.rebootUnknown
            .filter((host) => !stays(view, host))
            .map((host) =>
                against(
                    `${host} cannot report whether it needs a reboot (its packages write no reboot marker, and the running kernel is not installed on it)`,
                    "name the hosts to reboot with --host, without --only-required",
                ),
            ),
};
