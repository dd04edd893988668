import type { ClusterInventory } from "../../../model/inventory";
import { errorLine } from "../../base/errors";
import { apiServers } from "../../checks/apiServers";
import { HEALTH } from "../../checks/checks";
import { evaluate, findingText } from "../../checks/evaluate";
import { virtualAddress } from "../../checks/virtualAddress";
import type { ServerView } from "../../ports/balancers";
import type { ClusterPorts } from "../../ports/clusterPorts";
import type { Drift } from "../../ports/recoveryPorts";
import { gatherDisruptionFacts } from "../../checks/facts/disruption/gatherDisruptionFacts";

/** A problem of the cluster, and the hosts whose drift could be its cause. */
export interface Problem {
    readonly check: string;
    readonly text: string;
    readonly suspects: readonly string[];
}

/** A node's ingress controller cannot run without the node's labels, which another host applies. */
function excuseUnlabelled(server: ServerView, pending: readonly Drift[]): ServerView {
    const isUnlabelled = pending.some(({ name }) => name === `Node ${server.host}`);
    return server.purpose === "ingress" && isUnlabelled ? { ...server, up: true } : server;
}

/** What is unhealthy in the cluster. Never throws. @param pending the drift that is still to be repaired */
export async function problemsOf(
    { inventory, ports }: { readonly inventory: ClusterInventory; readonly ports: ClusterPorts },
    pending: readonly Drift[] = [],
): Promise<Problem[]> {
    try {
        const facts = await gatherDisruptionFacts(inventory, ports);
        const balancers = inventory.loadBalancers.map(({ host }) => host);
        const views = facts.balancers.map((view) => ({
            ...view,
            servers: view.servers.map((server) => excuseUnlabelled(server, pending)),
        }));
        return evaluate(HEALTH, { ...facts, balancers: views, runId: "", goingDown: [] }).map((finding) => {
            const { check, subject, host = subject } = finding;
            const named = check === virtualAddress.name ? balancers : [host, subject];
            return {
                check,
                text: findingText(finding),
                suspects: named.filter((name) => !(name in facts.unreachable)),
            };
        });
    } catch (error) {
        return [{ check: "", text: `the cluster cannot be queried (${errorLine(error)})`, suspects: [] }];
    }
}

/**
 * Whether the host is already down, so that a repair cannot make it worse. If the repair may restart its API server
 * (the bootstrap step, `found`), only a failing API server counts.
 */
export function isDown(host: string, problems: readonly Problem[], drift: readonly Drift[]): boolean {
    const mayRestart = drift.some((each) => each.host === host && each.step === "found");
    return problems.some(
        ({ check, suspects }) => suspects.includes(host) && (!mayRestart || check === apiServers.name),
    );
}
