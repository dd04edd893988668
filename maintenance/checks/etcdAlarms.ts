import type { Remedies } from "../../model/remedies";
import { isOrphaned, UNIDENTIFIED_MEMBER, type EtcdView } from "../ports/etcd";
import { remediesFor } from "../ports/distributions/distribution";
import type { MemberFacts } from "./facts/sharedFacts";
import { problem, staysUp, type Check } from "../base/check";
import { corruptMemberAdvice } from "./memberWords";

function nextStep(found: EtcdView["alarms"][number], etcd: EtcdView, remedies: Remedies): string {
    if (found.host === UNIDENTIFIED_MEMBER)
        return "no majority of the members has the same data; restore a snapshot with `quorate restore`";
    if (isOrphaned(found, etcd))
        return "run `quorate etcd repair`: the member has been removed, but etcd refuses writes until its alarm is cleared";
    if (found.alarm === "NOSPACE")
        return "run `quorate etcd repair`: until then etcd refuses writes; do not restart its members";
    if (found.alarm === "CORRUPT")
        return `${corruptMemberAdvice(found.host, etcd, remedies)}; do not restart the member with its current data`;
    return "look the alarm up in the etcd documentation first";
}

/** No member has raised an alarm. The alarm of a member that is being removed does not count. */
export const etcdAlarms: Check<MemberFacts> = {
    name: "etcd-alarms",
    title: "etcd has no alarm",

    findings(view) {
        const { etcd } = view;
        if (typeof etcd === "string") return [];
        return etcd.alarms
            .filter(({ host }) => staysUp(view, host) || !view.forGood)
            .map(({ host, alarm }) =>
                problem({
                    subject: host,
                    found: `etcd alarm ${alarm}`,
                    expected: "no alarm",
                    next: nextStep({ host, alarm }, etcd, remediesFor(view.inventory)),
                }),
            );
    },
};
