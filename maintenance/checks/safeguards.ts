import { hasOwnCni } from "../../model/cluster/network";
import { Version } from "../../model/version";
import { versionWarnings } from "../../steps/artifacts/versionWarnings";
import { nftFixFor } from "../../steps/host/prepareScript";
import { type Check, type Finding, mergeSubjects, problem, warning } from "../base/check";
import { shortList } from "../base/shortList";
import type { PacketFilterState } from "../ports/hosts";
import type { Observation } from "./facts/clusterFacts";
import { valueOf } from "./facts/queryResult";

/** A cluster can be up although a safeguard does nothing. */
export const safeguards: Check<Observation> = {
    name: "safeguards",
    title: "NetworkPolicies are enforced, the firewall is loaded, and no version has a known defect",
    findings: (view) => [...networkPolicies(view), ...firewall(view), ...defects(view)],
};

function hostsWith({ facts }: Observation, holds: (state: PacketFilterState) => boolean): string[] {
    return Object.entries(facts.packetFilters ?? {}).flatMap(([host, answer]) => {
        const state = valueOf(answer);
        return state && holds(state) ? host : [];
    });
}

/** Only for quorate's own pod network, which enforces nothing by itself. */
function networkPolicies(view: Observation): Finding[] {
    const kubernetes = valueOf(view.facts.kubernetes);
    if (hasOwnCni(view.inventory) || kubernetes === undefined) return [];
    const policies = valueOf(view.facts.networkPolicies) ?? [];
    const hasAgent = kubernetes.daemonSets.some(({ name }) => name === "kube-network-policies");
    if (!hasAgent) {
        const found = `nothing enforces ${shortList(policies)}`;
        const next = "set `security.networkPolicy: true`, and run `pulumi up`";
        return policies.length === 0 ? [] : [warning({ subject: "NetworkPolicies", found, expected: "", next })];
    }
    const nodes = hostsWith(view, ({ lacksQueue }) => lacksQueue);
    const found = `the kernel lacks nft_queue, so ${policies.length === 0 ? "no NetworkPolicy would be" : `the NetworkPolicies ${shortList(policies)} are not`} enforced there`;
    const next = "boot a kernel that has it, or set `security.networkPolicy: false`";
    return mergeSubjects(
        nodes.map((subject) => (policies.length === 0 ? warning : problem)({ subject, found, expected: "", next })),
    );
}

function firewall(view: Observation): Finding[] {
    const found = "the firewall's rules are not loaded, so the cluster's ports are open";
    const next = "run `systemctl restart quorate-ports` on the host; stopping nftables.service removes all rules";
    return hostsWith(view, ({ lacksFirewall }) => lacksFirewall).map((subject) =>
        problem({ subject, found, expected: "", next }),
    );
}

/** What `pulumi up` warns of. */
function defects(view: Observation): Finding[] {
    const { release } = view.inventory;
    if (release === undefined) return [];
    const of = (component: keyof typeof release): Version => Version.parse(release[component]);
    const versions = { kubernetes: of("kubernetes"), etcd: of("etcd"), containerd: of("containerd"), runc: of("runc") };
    const fix = nftFixFor(versions.kubernetes);
    const hasKubeProxy = valueOf(view.facts.kubernetes)?.daemonSets.some(({ name }) => name === "kube-proxy");
    const found = "kube-proxy stops updating Services once this nft creates a set, as fail2ban does";
    const affected = fix && hasKubeProxy ? hostsWith(view, ({ hasNewSets }) => hasNewSets) : [];
    return [
        ...versionWarnings({ versions }).map(({ path, message }) =>
            warning({ subject: path, found: message, expected: "", next: "" }),
        ),
        ...mergeSubjects(
            affected.map((subject) =>
                warning({ subject, found, expected: "", next: `use Kubernetes ${fix} or newer` }),
            ),
        ),
    ];
}
