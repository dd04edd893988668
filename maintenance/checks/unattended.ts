import { Duration } from "../../model/duration";
import { activePause, faultAdvice, faultText, pauseText } from "../ports/unattended";
import type { Observation } from "./facts/clusterFacts";
import { type Check, warning } from "../base/check";

const DAY = Duration.days(1);
const FORGET = "run `quorate unpause` to clear this";

/** Shows what keeps timers from maintaining hosts. Only warnings: the cluster serves meanwhile. */
export const unattendedRuns: Check<Observation> = {
    name: "unattended-runs",
    title: "unattended runs are neither paused nor blocked",

    findings({ facts: { unattended, kubernetes, observedAt } }) {
        const report = (found: string, next: string) => [
            warning({ subject: "unattended runs", found, expected: "", next }),
        ];
        if (!unattended.answered) {
            const next = "inspect ConfigMap kube-system/quorate-unattended with kubectl";
            return kubernetes.answered ? report(`their state cannot be read (${unattended.why})`, next) : [];
        }
        const { fault, schedules } = unattended.value;
        const pause = activePause(unattended.value, observedAt);
        const refusals = Object.entries(schedules).flatMap(([name, { blocked, seenAt }]) => {
            if (blocked === undefined) return [];
            // The reason of a timer that no longer runs says nothing about today.
            return observedAt.getTime() - Date.parse(seenAt) > DAY.milliseconds
                ? report(`${name} has not run since it was refused at ${seenAt}`, `start its timer, or ${FORGET}`)
                : report(
                      `${name} is blocked since ${blocked.since}: ${blocked.reason}`,
                      `its timer retries; if it has none, ${FORGET}`,
                  );
        });
        return [
            ...(pause ? report(pauseText(pause), "to end the pause early, run `quorate unpause`") : []),
            ...(fault ? report(faultText(fault), faultAdvice(fault)) : refusals),
        ];
    },
};
