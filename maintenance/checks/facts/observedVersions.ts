import { Version } from "../../../model/version";
import { attempt } from "../../../model/attempt";
import { distributionOf } from "../../ports/distributions/distribution";
import { valueOf } from "./queryResult";
import type { Observation } from "./clusterFacts";

/** The running version of one component on one host, compared with the declared one. */
export interface ObservedVersion {
    readonly host: string;
    readonly component: "kube-apiserver" | "kubelet" | "etcd" | "containerd";
    readonly expected: string;
    readonly found: string;
    readonly matches: boolean;
}

/** The versions of all components that responded. A leading `v` is ignored: `v1.36.3` matches `1.36.3`. */
export function observedVersions({ inventory, facts }: Observation): ObservedVersion[] {
    const expected = inventory.versions;
    const isDeclared = distributionOf(inventory).declaresVersions;
    return inventory.hosts.flatMap(({ name: host }) => {
        const node = valueOf(facts.kubernetes)?.nodes.find(({ name }) => name === host);
        const [, containerd] = /^containerd:\/\/(.*)/.exec(node?.containerRuntimeVersion ?? "") ?? [];
        const runtime = isDeclared ? (containerd ?? node?.containerRuntimeVersion) : containerd;
        const found = [
            ["kube-apiserver", expected.kubernetes, valueOf(facts.apiServers.versions[host])],
            ["kubelet", expected.kubernetes, node?.kubeletVersion],
            ["etcd", expected.etcd, valueOf(facts.etcd.status[host])?.version],
            ["containerd", expected.containerd, runtime],
        ] as const;
        return found.flatMap(([component, declared, version]) => {
            if (version === undefined) return [];
            const wanted = isDeclared ? declared : version;
            return { host, component, expected: wanted, found: version, matches: sameVersion(wanted, version) };
        });
    });
}

/** Whether a component runs its host's active release, so that another declared version is only staged. */
export function runsActiveRelease({ facts }: Observation, { host, component, found }: ObservedVersion): boolean {
    const active = valueOf(facts.activeReleases[host]);
    const key = component === "etcd" || component === "containerd" ? component : "kubernetes";
    return active !== undefined && sameVersion(active[key], found);
}

function sameVersion(declared: string, found: string): boolean {
    return attempt(() => Version.parse(declared).equals(Version.parse(found))) ?? declared === found;
}
