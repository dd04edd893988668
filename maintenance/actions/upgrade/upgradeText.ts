import type { ClusterInventory } from "../../../model/inventory";
import { shortList } from "../../base/shortList";
import type { Step } from "../../engine/plan";
import { stepLines, hostLines, hostsText, roundLines } from "../../engine/planLines";
import { type ActionWords, MOVE, possibleSteps, spreadLines, surgeLines } from "../../rolling/planText";
import type { UpgradePlan, VersionChange } from "./planUpgrade";

/** The text of an upgrade's plan and summary. */
export const WORDS: ActionWords = {
    would: "Would upgrade",
    sequences: {
        worker: [MOVE.pods, "upgrade and restart it, verify it, and return it to service"],
        "control-plane": [MOVE.pods, MOVE.api, "upgrade and restart it, verify it, and return it to service"],
        "control-plane-in-place": [MOVE.api, "upgrade and restart it, verify it, and return it to service"],
        "in-place": ["upgrade it, restart the changed services, and verify them; pods keep running"],
        etcd: [MOVE.leadership, "upgrade and restart it, and wait until its member is healthy"],
        "load-balancer": [MOVE.vip, "upgrade it, and wait until it can serve again"],
    },
    nothing: "Nothing to upgrade.",
    finished: "all hosts of the plan are upgraded",
    left: "not upgraded",
};

const CLUSTER_STEPS: Readonly<Record<string, string>> = {
    stage: "the download of packages and images",
    unstage: "the deletion of the downloaded packages",
    snapshot: "an etcd snapshot",
    cluster: "kubeadm's configuration and the add-ons",
};
/** Labels for the release keys whose values are hashes, which are not printed. */
const SETTINGS: Readonly<Record<string, string>> = {
    kubeletSettings: "kubelet settings",
    etcdSettings: "etcd settings",
};
const REBOOTS = { always: ["reboot"], required: ["reboot if required"], never: [] } as const;

/** The plan as text, without its heading or a final newline. Hosts with the same changes share their lines. */
export function upgradeText(
    { steps, hosts, cluster, manifestDiff, surged, irreversible, edits }: UpgradePlan,
    inventory?: ClusterInventory,
): string {
    if (steps.length === 0) return WORDS.nothing;
    const changes = Map.groupBy(hosts, (host) => {
        const lines = [
            ...host.changes.map(changeText),
            ...labeled("kubelet fields", host.kubeletFields),
            ...labeled("packages", host.packages),
            ...labeled("services with deleted libraries", host.staleServices),
            ...REBOOTS[host.reboot],
        ];
        return indented(lines.length > 0 ? lines : ["command-line tools only"]);
    });
    return [
        ...stepLines(steps, stepText),
        ...roundLines(steps),
        ...hostLines(steps, possibleSteps(WORDS.sequences, inventory), hostKind),
        ...spreadLines(steps, inventory),
        ...[...changes].map(([lines, same]) => `${shortList(same.map(({ host }) => host))}:\n${lines}`),
        ...(cluster.length === 0 ? [] : ["The cluster:", indented(cluster.map(changeText))]),
        ...(manifestDiff.length === 0 ? [] : ["Static pod manifests:", indented(manifestDiff)]),
        ...(irreversible ? [irreversibleText(irreversible, edits !== undefined)] : []),
        ...(edits ? editLines(edits) : []),
        ...surgeLines(surged),
    ].join("\n");
}

/** Hosts with the same edits of a file share their lines. */
export function editLines(edits: NonNullable<UpgradePlan["edits"]>): string[] {
    if (edits.length === 0) return ["Edits by hand: none found."];
    const lines = [...Map.groupBy(edits, ({ file }) => file)].flatMap(([file, ofFile]) => {
        const byHost = [...Map.groupBy(ofFile, ({ host = "" }) => host)];
        const alike = Map.groupBy(byHost, ([, own]) =>
            indented(own.map(({ field, change }) => `  ${field} (${change})`)),
        );
        return [...alike].map(([fields, same]) => {
            const hosts = shortList(same.map(([host]) => host));
            return `  ${file}${hosts && ` on ${hosts}`}:\n${fields}`;
        });
    });
    return ["Edits by hand that are kept, and that a plain `kubeadm upgrade` would discard:", ...lines];
}

function irreversibleText({ host, etcd }: NonNullable<UpgradePlan["irreversible"]>, isKubeadm: boolean): string {
    const rest = isKubeadm ? " If that host fails, the rest of its upgrade is rolled back." : "";
    return `etcd ${etcd} cannot be rolled back once it has started on ${host}.${rest}`;
}

function stepText(step: Step): string {
    return CLUSTER_STEPS[step.sequence ?? ""] ?? hostsText(step, hostKind(step));
}

function hostKind({ role, sequence }: Step): string {
    return `${role}${sequence === role ? "" : ", no drain"}`;
}

function changeText({ component, from, to }: VersionChange): string {
    return SETTINGS[component] ?? `${component}: ${from} -> ${to}`;
}

function labeled(label: string, names: readonly string[]): string[] {
    return names.length === 0 ? [] : [`${label}: ${names.join(", ")}`];
}

function indented(lines: readonly string[]): string {
    return lines.map((line) => `  ${line}`).join("\n");
}
