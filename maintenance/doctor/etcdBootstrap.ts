import type { ClusterInventory } from "../../model/inventory";
import type { Diagnosis } from "./diagnosis";

/**
 * Warns about a member that could start a cluster of its own. kubeadm's first member lists only itself in --initial-cluster. Pure.
 * @param found the host's output of steps/discover/describe.sh, or why there is none
 */
export function bootstrapWarnings(
    { etcd: { members } }: ClusterInventory,
    host: string,
    found: Readonly<Record<string, string>> | string,
): Diagnosis[] {
    const warning = (rule: string, cause: string, evidence: string, next: string): Diagnosis[] => [
        { subject: `host ${host}`, rule, cause, evidence: [evidence], next, affects: [] },
    ];
    if (members.length < 2) return [];
    if (typeof found === "string" || found["etcd"] === undefined) {
        const why = typeof found === "string" ? found : "no etcd process was found";
        return warning(
            "etcd-unchecked",
            "its etcd member's flags were not checked",
            why,
            "fix that, and run `quorate doctor` again",
        );
    }
    const {
        "etcd.unit": unit,
        "etcd.initial-cluster": initial = "",
        "etcd.initial-cluster-state": state = "new",
    } = found;
    const where =
        unit === undefined
            ? "in /etc/kubernetes/manifests/etcd.yaml, which restarts the member"
            : `in the flags or ETCD_ variables of the unit ${unit}, and restart it`;
    const edit = (change: string) => `while all members are healthy, ${change} ${where}`;
    if (found["etcd.force-new-cluster"] !== undefined)
        return warning(
            "etcd-force-new-cluster",
            "at its next restart, its etcd member drops all other members",
            "--force-new-cluster",
            edit("remove --force-new-cluster"),
        );
    // A member with several peer URLs is listed once for each.
    const names = new Set(initial.split(",").map((entry) => entry.split("=")[0]));
    if (state === "existing" || names.size > 1) return [];
    return warning(
        "etcd-initial-cluster",
        "if its etcd member loses its data, it starts an empty cluster, which API servers then serve",
        `--initial-cluster=${initial} --initial-cluster-state=${state}`,
        edit("set --initial-cluster-state=existing"),
    );
}
