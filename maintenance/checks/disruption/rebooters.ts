import type { Rebooter } from "../../ports/nodes";
import type { SharedFacts } from "../facts/sharedFacts";
import { blocker, type Check, type Finding } from "../../base/check";

/** Two tools with separate locks can take two control planes down at once. */
export const otherRebooters: Check<SharedFacts> = {
    name: "other-rebooters",
    title: "neither kured nor system-upgrade-controller may reboot a node",
    findings: ({ rebooters = [] }) => rebooters.map(finding),
};

function finding({ kind, namespace, name }: Rebooter): Finding {
    if (kind === "system-upgrade-controller")
        return blocker(
            `system-upgrade-controller is applying the Plan ${namespace}/${name}`,
            `wait until it has finished; see \`kubectl -n ${namespace} get jobs\``,
        );
    const patch = JSON.stringify({ spec: { template: { spec: { nodeSelector: { "quorate.dev/paused": "true" } } } } });
    return blocker(
        `kured (DaemonSet ${namespace}/${name}) may reboot another node during the run`,
        `while it is rebooting no node, pause it with \`kubectl -n ${namespace} patch daemonset ${name} -p '${patch}'\`; ` +
            `after the run, resume it with \`kubectl -n ${namespace} rollout undo daemonset ${name}\`. ` +
            "If a timer runs quorate, leave kured paused, or uninstall it",
    );
}
