import { type ClusterInventory, type InventoryHost, inventoryHosts } from "../../../../model/inventory";
import { readyStatuses, readyzScript } from "../../../../steps/apiServer/apiServerScripts";
import { errorLine } from "../../../base/errors";
import type { VipObstacle } from "../../../ports/address";
import type { EndpointContext } from "../context";
import { holderOf } from "./election";
import { type KubeVipProcess, readKubeVip, servesEndpoint } from "./processes";

/** A control plane in the election for the API's VIP. */
export interface Candidate {
    readonly host: string;
    readonly process: KubeVipProcess | undefined;
    readonly isApiReady: boolean;
    /** Why the host could not be inspected. */
    readonly failure?: string;
}

const READ_LOGS = "read the logs of the kube-vip pods";

/** Inspects every control plane. */
export function readCandidates({ remote, inventory }: EndpointContext): Promise<Candidate[]> {
    const read = async (host: InventoryHost): Promise<Candidate> => {
        try {
            const process = (await readKubeVip(remote, host)).find((each) => servesEndpoint(each, inventory.endpoint));
            const status = (await remote.exec(host, readyzScript(host))).stdout.trim().split("\n").at(-1) ?? "";
            return { host: host.name, process, isApiReady: readyStatuses(host).includes(status) };
        } catch (error) {
            return { host: host.name, process: undefined, isApiReady: false, failure: errorLine(error) };
        }
    };
    return Promise.all(inventoryHosts(inventory, "control-plane").map(read));
}

/** What would leave the VIP without an API server if its owner resigned now. */
export async function moveObstacles(context: EndpointContext, owner: string): Promise<VipObstacle[]> {
    const candidates = await readCandidates(context);
    const failures = candidates.flatMap(({ failure }) => failure ?? []);
    if (failures.length > 0)
        return failures.map((failure) => ({
            found: `kube-vip's state is unknown (${failure})`,
            next: "check that host",
        }));
    const own = candidates.find(({ host }) => host === owner)?.process;
    if (own === undefined)
        return [
            {
                found: `${owner} has the VIP, but runs no kube-vip for it`,
                next: `${READ_LOGS}, or run \`quorate discover --save FILE\``,
            },
        ];
    if (own.unsupported !== undefined)
        return [
            {
                found: `kube-vip on ${owner} ${own.unsupported}`,
                next: "remove balancers.kubeVip from the cluster file",
            },
        ];
    const holder = await holderOf(context, own);
    if (!own.identities.includes(holder))
        return [
            { found: `${owner} has the VIP, but ${holder || "no host"} holds Lease ${own.lease}`, next: READ_LOGS },
        ];
    return successorObstacles(own, candidates, context.inventory.endpoint);
}

/** The winner cannot be chosen, so each host in the election must be able to serve. */
function successorObstacles(
    own: KubeVipProcess,
    candidates: readonly Candidate[],
    { address }: ClusterInventory["endpoint"],
): VipObstacle[] {
    const competitors = candidates.filter(({ host, process }) => host !== own.host && process?.lease === own.lease);
    if (competitors.length === 0)
        return [
            {
                found: `no control plane except ${own.host} runs kube-vip with Lease ${own.lease}`,
                next: "start kube-vip on another one",
            },
        ];
    if (competitors.every(({ process }) => process?.peers.some((peer) => peer.startsWith(`${address}:`)))) {
        const found = `kube-vip on ${competitors.map(({ host }) => host).join(", ")} reaches the API only through the VIP`;
        const next =
            "point it at its own host's API server, with kubernetes_addr in a static pod or KUBERNETES_SERVICE_HOST in a DaemonSet";
        return [{ found, next }];
    }
    return competitors
        .filter(({ isApiReady }) => !isApiReady)
        .map(({ host }) => ({
            found: `${host} could get the VIP, but its API server is not ready`,
            next: "run `quorate doctor`",
        }));
}
