import { Duration } from "../../../../model/duration";
import { extendAddressScript } from "../../../../steps/kubeVip/kubeVipScripts";
import { closeSocketsScript } from "../../../../steps/virtualAddress/addressScripts";
import { errorLine, RefusedError } from "../../../base/errors";
import { DeadlineError, untilOrLast } from "../../../base/until";
import type { Report } from "../../../ports/report";
import { type EndpointContext, runOn } from "../context";
import { API_SECONDS, LAST_REQUESTS_SECONDS } from "../forwarding";
import { addressesOf, possibleOwners } from "../owners";
import type { Vip } from "../vip";
import { moveObstacles, readCandidates } from "./candidates";
import { awaitElection, holderOf, restartKubeVip, stopKubeVip } from "./election";
import type { KubeVipProcess } from "./processes";

/** How long to wait for kube-vip to restart on a host that has just returned. */
const SETTLE = Duration.seconds(20);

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
