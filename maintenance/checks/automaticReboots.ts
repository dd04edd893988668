import { withoutName } from "../base/withoutName";
import type { AutomaticReboot, UpdateProgram } from "../ports/hosts";
import { valueOf } from "./facts/queryResult";
import type { Observation } from "./facts/clusterFacts";
import { type Check, type Finding, warning } from "../base/check";

/** The command that disables a program's reboots, and keeps its updates. */
const DISABLE: Readonly<Record<UpdateProgram, (file: string) => string>> = {
    "unattended-upgrades": (file) => `printf '\\nUnattended-Upgrade::Automatic-Reboot "false";\\n' >>${file}`,
    "dnf-automatic": (file) => `sed -i 's/^\\s*reboot\\s*=.*/reboot = never/' ${file}`,
};

/** A warning about a reboot that ignores quorate's lock, with its fix. @param subject one host or several */
export function automaticRebootWarning(subject: string, reboot: AutomaticReboot): Finding {
    const expected = "that only quorate reboots hosts, so that two never go down at once";
    switch (reboot.kind) {
        case "scheduled": {
            const time = reboot.at ? ` for ${reboot.at.toISOString().slice(0, 16).replace("T", " ")} UTC` : "";
            const next = "cancel it on the host, as root: `shutdown -c`";
            return warning({ subject, found: `a ${reboot.action} is scheduled${time}`, expected, next });
        }
        case "enabled": {
            const found = `${reboot.program} may reboot the host without a drain, even while another host is down`;
            const next = `disable its reboots on the host, as root: \`${DISABLE[reboot.program](reboot.file)}\``;
            return warning({ subject, found, expected, next });
        }
        case "unreadable": {
            const found = `could not check whether ${reboot.program} reboots the host`;
            return warning({ subject, found, expected, next: "fix the error that `apt-config dump` prints there" });
        }
    }
}

/** A warning about a host whose query for automatic reboots has failed. */
export function uncheckedReboots(host: string, failure: string): Finding {
    const found = `could not check for a scheduled reboot (${withoutName(failure, host)})`;
    return warning({ subject: host, found, expected: "", next: "run again, or raise --timeout" });
}

/** Only a warning: the cluster is healthy until the host goes down (TRAPS 44). */
export const automaticReboots: Check<Observation> = {
    name: "automatic-reboots",
    title: "no host has a scheduled shutdown, or reboots itself after updates",
    findings: ({ facts }) =>
        Object.entries(facts.packages).flatMap(([host, answer]) =>
            (valueOf(answer)?.automaticReboots ?? []).map((reboot) => automaticRebootWarning(host, reboot)),
        ),
};
