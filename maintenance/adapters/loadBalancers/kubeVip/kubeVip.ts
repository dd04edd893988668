import { Duration } from "../../../../model/duration";
import { type InventoryHost, inventoryHosts } from "../../../../model/inventory";
import { readyzScript } from "../../../../steps/apiServer/apiServerScripts";
import { extendAddressScript } from "../../../../steps/kubeVip/kubeVipScripts";
import { closeSocketsScript } from "../../../../steps/virtualAddress/addressScripts";
import { errorLine, RefusedError } from "../../../base/errors";
import { DeadlineError, untilOrLast } from "../../../base/until";
import type { VipObstacle } from "../../../ports/address";
import type { Report } from "../../../ports/report";
import { type EndpointContext, runOn } from "../balancer";
import { API_SECONDS, LAST_REQUESTS_SECONDS } from "../forwarding";
import { addressesOf, possibleOwners, type Vip } from "../vip";
import { awaitElection, holderOf, restartKubeVip, stopKubeVip } from "./election";
import { type KubeVipProcess, readKubeVip, servesEndpoint } from "./processes";
import { profileOf } from "../../../../steps/hostProfile";

/** How long to wait for kube-vip to restart on a host that has just returned. */
const SETTLE = Duration.seconds(20);

/** A control plane in the election for the API's VIP. */
interface Candidate {
    readonly host: string;
    readonly process: KubeVipProcess | undefined;
    readonly isApiReady: boolean;
    /** Why the host could not be inspected. */
    readonly failure?: string;
}

const READ_LOGS = "read the logs of the kube-vip pods";

/** kube-vip in ARP mode. It is stopped on the owner until another host is elected, and then returns as a follower. */
export function openKubeVip(context: EndpointContext): Vip {
    const { inventory, clock } = context;
    const { address } = inventory.endpoint;
    return {
        choosesOwner: false,
        obstacles: (owner) => moveObstacles(context, owner),
        async successors(owner, _leaving, report) {
            const [obstacle] = await untilOrLast({
                deadline: SETTLE,
                clock,
                observe: () => moveObstacles(context, owner),
                satisfied: (obstacles) => obstacles.length === 0,
                describe: (obstacles) => obstacles.map(({ found }) => found).join("; "),
                report,
            });
            if (obstacle !== undefined) throw refusal(owner, obstacle.found, obstacle.next);
            return possibleOwners(inventory).filter((host) => host !== owner);
        },
        resign: (host, _successors, report) => resign(context, host, report),
        rejoin: (host) => restartKubeVip(context, host, address),
        closingScript: () =>
            Promise.resolve(closeSocketsScript(inventory.endpoint, LAST_REQUESTS_SECONDS, API_SECONDS)),
    };
}

async function resign(context: EndpointContext, host: string, report: Report): Promise<void> {
    const { address } = context.inventory.endpoint;
    const all = (await readCandidates(context)).flatMap(({ process }) => process ?? []);
    const own = all.find((process) => process.host === host);
    if (own === undefined) throw refusal(host, "its kube-vip has just stopped", "read that pod's logs");
    const others = all.filter((process) => process !== own);
    await stopKubeVip(context, own, address);
    try {
        const missing = async (): Promise<string[]> => {
            await runOn(context, host, extendAddressScript(address), "keeping the VIP");
            return missingLeader(context, own, others);
        };
        await awaitElection(context, own, { what: `another host to take the VIP ${address}`, missing, report });
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
        // Roll back. The host keeps the address until the restarted kube-vip takes it over.
        await restartKubeVip(context, host);
        const missing = (): Promise<string[]> => missingLeader(context, own, all);
        await awaitElection(context, own, { what: `any host to take the VIP ${address}`, missing, report });
        throw refusal(host, errorLine(error), "kube-vip was restarted; read its logs on the other control planes");
    }
    await restartKubeVip(context, host, address);
    // The winner sends its first gratuitous ARP up to an interval later. Until then, clients open connections to this host.
    await context.clock.pause(Math.max(...others.map(({ announceMilliseconds }) => announceMilliseconds)));
}

/** What is still missing until one of the `among` processes has both the Lease and the VIP; empty once one has. */
async function missingLeader(
    context: EndpointContext,
    own: KubeVipProcess,
    among: readonly KubeVipProcess[],
): Promise<string[]> {
    const holder = await holderOf(context, own);
    const host = among.find(({ identities }) => identities.includes(holder))?.host;
    if (host === undefined) return [`${holder || "no host"} holds Lease ${own.lease}`];
    const { reachable } = await addressesOf(context, host);
    return reachable.includes(context.inventory.endpoint.address)
        ? []
        : [`${host} holds the Lease without the address`];
}

function refusal(owner: string, found: string, next: string): RefusedError {
    return new RefusedError(`moving the VIP from ${owner}`, [found], `${next}, then run again`);
}

/** Inspects every control plane. */
function readCandidates({ remote, inventory }: EndpointContext): Promise<Candidate[]> {
    const read = async (host: InventoryHost): Promise<Candidate> => {
        try {
            const process = (await readKubeVip(remote, host)).find((each) => servesEndpoint(each, inventory.endpoint));
            const status = (await remote.exec(host, readyzScript(host))).stdout.trim().split("\n").at(-1) ?? "";
            return { host: host.name, process, isApiReady: profileOf(host).readyStatuses.includes(status) };
        } catch (error) {
            return { host: host.name, process: undefined, isApiReady: false, failure: errorLine(error) };
        }
    };
    return Promise.all(inventoryHosts(inventory, "control-plane").map(read));
}

/** What would leave the VIP without an API server if its owner resigned now. */
async function moveObstacles(context: EndpointContext, owner: string): Promise<VipObstacle[]> {
    const candidates = await readCandidates(context);
    const failures = candidates.flatMap(({ failure }) => failure ?? []);
    if (failures.length > 0)
        return failures.flatMap((failure) => blockedBy(`kube-vip's state is unknown (${failure})`, "check that host"));
    const own = candidates.find(({ host }) => host === owner)?.process;
    if (own === undefined)
        return blockedBy(
            `${owner} has the VIP, but runs no kube-vip for it`,
            `${READ_LOGS}, or run \`quorate discover --save FILE\``,
        );
    if (own.unsupported !== undefined)
        return blockedBy(`kube-vip on ${owner} ${own.unsupported}`, "remove balancers.kubeVip from the cluster file");
    const holder = await holderOf(context, own);
    if (!own.identities.includes(holder))
        return blockedBy(`${owner} has the VIP, but ${holder || "no host"} holds Lease ${own.lease}`, READ_LOGS);
    // The winner cannot be chosen, so each host in the election must be able to serve.
    const { address } = context.inventory.endpoint;
    const competitors = candidates.filter(({ host, process }) => host !== own.host && process?.lease === own.lease);
    if (competitors.length === 0)
        return blockedBy(
            `no control plane except ${own.host} runs kube-vip with Lease ${own.lease}`,
            "start kube-vip on another one",
        );
    if (competitors.every(({ process }) => process?.peers.some((peer) => peer.startsWith(`${address}:`)))) {
        const found = `kube-vip on ${competitors.map(({ host }) => host).join(", ")} reaches the API only through the VIP`;
        const next =
            "point it at its own host's API server, with kubernetes_addr in a static pod or KUBERNETES_SERVICE_HOST in a DaemonSet";
        return blockedBy(found, next);
    }
    return competitors
        .filter(({ isApiReady }) => !isApiReady)
        .flatMap(({ host }) =>
            blockedBy(`${host} could get the VIP, but its API server is not ready`, "run `quorate doctor`"),
        );
}

function blockedBy(found: string, next: string): VipObstacle[] {
    return [{ found, next }];
}
