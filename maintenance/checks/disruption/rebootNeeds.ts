import type { DisruptionFacts } from "../../ports/disruptionFacts";
import { blocker, staysUp, type Check } from "../../base/check";

/** With `--only-required`, every selected host can report whether it needs a reboot. */
export const rebootNeeds: Check<DisruptionFacts> = {
    name: "reboot-needs",
    title: "with `--only-required`, every host that goes can tell whether it needs a reboot",

    findings: (view) =>
        view.rebootUnknown
            .filter((host) => !staysUp(view, host))
            .map((host) =>
                blocker(
                    `${host} cannot report whether it needs a reboot (its packages write no reboot marker, and the running kernel is not installed on it)`,
                    "name the hosts to reboot with --host, without --only-required",
                ),
            ),
};
