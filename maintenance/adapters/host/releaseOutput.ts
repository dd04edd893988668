import { type Release, releaseSchema } from "../../../model/release";
import { refuseNewerFormat, StoredFormatError } from "../../../model/storedFormat";
import { type AutomaticReboot, UPDATE_PROGRAMS, type PackageState } from "../../ports/hosts";
import { linesOf } from "../../base/linesOf";
import type { ClusterRelease, HostReleases, ReportedKey, RunningComponents } from "../../ports/releases";

/** The controller manager and the scheduler report no version to anonymous clients. */
const KEYS: Readonly<Record<string, ReportedKey>> = {
    kubelet: "kubernetes",
    "kube-apiserver": "kubernetes",
    etcd: "etcd",
    containerd: "containerd",
};
const BINARIES = { kubernetes: "kubeadm", etcd: "etcdctl", containerd: "containerd" } as const;

/** Reads inspect.sh. @throws StoredFormatError for a release file that is newer or damaged */
export function parseReleases(output: string, host: string): HostReleases {
    return {
        active: parseRelease(output, "active", host),
        staged: parseRelease(output, "staged", host),
        stagedKubeletFields: linesOf(output, "kubelet-field"),
        damaged: linesOf(output, "damaged"),
        missingImages: linesOf(output, "missing"),
        binaries: pairsOf(output, "binary", " ").map(([name, text]) => {
            const key = name as ReportedKey;
            return { component: BINARIES[key], key, version: versionIn(text) };
        }),
        manifestDiff: linesOf(output, "diff").map((line) => line.replace(/ ([+-])\s+(- )?/, " $1 ")),
    };
}

/** Reads running.sh. */
export function parseRunning(output: string): RunningComponents {
    const restarts: Record<string, number> = {};
    for (const [name, count] of pairsOf(output, "restarts", " "))
        restarts[name] = Math.max(restarts[name] ?? 0, Number(count) || 0);
    return {
        versions: pairsOf(output, "running", " ").flatMap(([component, text]) => {
            const key = KEYS[component];
            return key === undefined ? [] : [{ component, key, version: versionIn(text) }];
        }),
        unhealthy: pairsOf(output, "unhealthy", " ").map(([component, why]) => `${component}: ${why}`),
        restarts,
    };
}

/** Reads showCluster.sh. @throws Error when kubeadm's configuration has no version */
export function parseClusterRelease(output: string): ClusterRelease {
    const { kubernetes, etcd } = Object.fromEntries(pairsOf(output, "recorded", "="));
    if (kubernetes === undefined) throw new Error("the ConfigMap kube-system/kubeadm-config has no kubernetesVersion");
    return {
        recorded: { kubernetes, ...(etcd && { etcd }) },
        images: Object.fromEntries(pairsOf(output, "image", "=")),
    };
}

function parseRelease(output: string, which: "active" | "staged", host: string): Release | undefined {
    const pairs = pairsOf(output, which, "=");
    if (pairs.length === 0) return undefined;
    const subject = `the ${which} release of ${host}`;
    const values = Object.fromEntries(pairs);
    refuseNewerFormat("release", values, subject);
    const { data, error } = releaseSchema.safeParse(values);
    if (data !== undefined) return data;
    const [issue] = error.issues;
    throw new StoredFormatError(subject, issue?.path.join(".") ?? "", issue?.message ?? "");
}

/** The version in a text, or the whole text if it has none, such as the error of a binary that does not start. */
function versionIn(text: string): string {
    return /\d+\.\d+\.\d+(-[\w.]+)?/.exec(text)?.[0] ?? text;
}

function pairsOf(output: string, word: string, separator: string): (readonly [string, string])[] {
    return linesOf(output, word).map((line) => {
        const [first = "", ...rest] = line.split(separator);
        return [first, rest.join(separator).trim()];
    });
}

/** Reads the output of `automatic_reboots`, and ignores other lines. */
export function parseAutomaticReboots(output: string): AutomaticReboot[] {
    return [
        ...linesOf(output, "scheduled").flatMap(scheduled),
        ...UPDATE_PROGRAMS.flatMap((program) =>
            linesOf(output, `enabled ${program}`).map((file) => ({ kind: "enabled", program, file }) as const),
        ),
        ...linesOf(output, "unreadable").map(() => ({ kind: "unreadable", program: "unattended-upgrades" }) as const),
    ];
}

function scheduled(line: string): AutomaticReboot[] {
    const [mode = "", microseconds = ""] = line.split(" ");
    // `shutdown -k` only sends messages.
    if (mode.startsWith("dry-")) return [];
    const at = new Date(parseInt(microseconds) / 1000);
    const action = /reboot|kexec/.test(mode) ? "reboot" : "shutdown";
    return [{ kind: "scheduled", action, at: Number.isNaN(at.getTime()) ? undefined : at }];
}

/** Reads showState.sh. */
export function parsePackageState(output: string): PackageState {
    return {
        staleServices: linesOf(output, "stale"),
        unconfigured: linesOf(output, "unconfigured").map((line) => line.replace(/ .*/, "")),
        bootFaults: linesOf(output, "boot"),
        automaticReboots: parseAutomaticReboots(output),
    };
}
