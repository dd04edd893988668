import { WATCHDOG_UNIT } from "../../steps/etcd/watchdogScript";
import type { Observation } from "./facts/clusterFacts";
import { type Check, type Finding, joinWithAnd, warning } from "../base/check";

/** Only warnings: the API servers work without the watchdog, and an ejection protects them. */
export const etcdWatchdog: Check<Observation> = {
    name: "etcd-watchdog",
    title: "with external etcd, every control plane's watchdog is active and has ejected no member",
    findings: (view) => [...stopped(view), ...ejections(view)],
};

function stopped({ facts }: Observation): Finding[] {
    return Object.entries(facts.controlPlaneServices).flatMap(([host, answer]) => {
        const state = answer.answered ? answer.value.watchdog : undefined;
        if (state === undefined || state === "active") return [];
        return warning({
            subject: host,
            found: `${WATCHDOG_UNIT} is ${state}, so one unresponsive etcd member would stall its API server`,
            expected: `${WATCHDOG_UNIT} active`,
            next: `read \`journalctl -u ${WATCHDOG_UNIT}\` on the host, then \`systemctl start ${WATCHDOG_UNIT}\``,
        });
    });
}

function ejections({ inventory, facts }: Observation): Finding[] {
    return inventory.etcd.members.flatMap(({ host, clientUrl }) => {
        const by = Object.entries(facts.controlPlaneServices).flatMap(([name, answer]) =>
            answer.answered && answer.value.ejected.includes(new URL(clientUrl).host) ? [name] : [],
        );
        if (by.length === 0) return [];
        return warning({
            subject: host,
            found: `its etcd member is ejected by the watchdog on ${joinWithAnd(by)}`,
            expected: "API servers to use every member",
            next: `check the disk and network of ${host}; the member is unblocked once it responds steadily`,
        });
    });
}
