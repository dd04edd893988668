import type { DisruptionFacts } from "../../ports/disruptionFacts";
import { type Check, staysUp, warning } from "../../base/check";

/** A warning: the operator may accept failed requests. */
export const availabilityGaps: Check<DisruptionFacts> = {
    name: "availability-gaps",
    title: "another installer's setup lets these hosts go without a failed request",

    findings: (view) =>
        (view.gaps ?? [])
            .filter(({ affects }) => affects.some((host) => !staysUp(view, host)))
            .map(({ hosts, problem, edits, install, next }) =>
                warning({
                    subject: hosts.join(", "),
                    found: problem,
                    expected: "",
                    next: edits.length > 0 || install !== undefined ? "`quorate doctor` prints what to add" : next,
                }),
            ),
};
