import { layoutOf } from "../../../model/hostLayout";
import { type ClusterInventory, hasApiServer } from "../../../model/inventory";
import { hostOfUrl } from "../../../model/ipFamily";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { remediesFor } from "../../ports/distributions/distribution";
import type { Proposal } from "../../engine/run";
import { drainable, type RecoverContext } from "./phases";
import type { RecoveryPlan, SurvivingData } from "./planRecovery";

interface Circumstances {
    readonly id: string;
    readonly members: readonly SurvivingData[];
}

/** A recovery's plan in words, and its last message with the steps that replace the lost hosts. */
export function recoveryTexts(
    inventory: ClusterInventory,
    plan: RecoveryPlan,
    { id, members }: Circumstances,
): Pick<Proposal<RecoverContext>, "text" | "result"> {
    const { survivor, others, gone, isCorrupt } = plan;
    const corrupt = `${survivor} has the alarm CORRUPT, and no intact member survives: the recovered data may be wrong. Once the lost hosts are replaced, restore a snapshot with \`quorate restore\`.`;
    const warnings = isCorrupt ? [corrupt] : [];
    const givenUp = `${gone.join(", ")} would be given up permanently. Writes that only they had are lost, and they must never start again with their disks.`;
    // The member of a host that misses a restore is removed while the host is off, so nothing on its disk shows that.
    const isAlone = members.every(({ host, data }) => host === survivor || data === undefined);
    const outdated = `No other member's data is left to compare. If ${survivor} has been out of service, as during a restore, its data is from before that: then restore a newer snapshot afterwards with \`quorate restore\`.`;
    const text = [
        `Would create a new etcd cluster from the data of ${survivor}.`,
        ...(others.length === 0 ? [] : [`${others.join(", ")} would join it as new members.`]),
        ...(gone.length === 0 ? [] : [givenUp]),
        ...members.flatMap(({ host, whyGone }) => (gone.includes(host) ? `  ${host}: ${whyGone}` : [])),
        ...(isAlone ? [outdated] : []),
        ...warnings,
    ].join("\n");
    const directory = layoutOf(inventoryHost(inventory, survivor)).etcdDataDirectory;
    const next = gone.length === 0 ? "" : `; next, ${nextSteps(inventory, plan)}`;
    const done = `etcd is recovered from ${survivor}, which keeps its previous data as ${directory}/before-${id}${next}`;
    return { text, result: () => ({ text: [done, ...warnings].join("\n") }) };
}

function nextSteps(inventory: ClusterInventory, { survivor, gone }: RecoveryPlan): string {
    const { replaceLostControlPlanes, replaceLostMembers } = remediesFor(inventory);
    const remedy = gone.every((host) => hasApiServer(inventory, host)) ? replaceLostControlPlanes : replaceLostMembers;
    return remedy({
        survivor: inventoryHost(inventory, survivor),
        // The inventory's address is IPv4 even if the cluster's first family is IPv6.
        lost: inventory.etcd.members
            .filter(({ host }) => gone.includes(host))
            .map(({ host, peerUrl }) => ({ ...inventoryHost(inventory, host), address: hostOfUrl(peerUrl) })),
        drained: drainable(inventory, gone),
        knowsBalancers: inventory.foundingId !== undefined || inventory.loadBalancers.length > 0,
    });
}
