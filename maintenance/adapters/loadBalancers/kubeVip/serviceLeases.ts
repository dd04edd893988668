import { inventoryHosts } from "../../../../model/inventory";
import { inventoryHost } from "../../ssh/inventoryHost";
import { DeadlineError } from "../../../base/until";
import type { Report } from "../../../ports/report";
import type { EndpointContext } from "../balancer";
import { awaitElection, type Lease, readLeases, restartKubeVip, stopKubeVip } from "./election";
import { type KubeVipProcess, readKubeVip } from "./processes";

/** Deleted Services leave their Leases behind. Such a Lease lags the newest one by far more than clocks differ. */
const ABANDONED_MILLISECONDS = 120_000;

/** The IDs of the Leases with which a kube-vip announces Services. */
function serviceLeasesOf(process: KubeVipProcess, leases: readonly Lease[]): string[] {
    if (!process.servesServices) return [];
    const newest = Math.max(...leases.map(({ renewed }) => renewed));
    return leases
        .filter(({ name }) => name === process.servicesLease || name.startsWith("kubevip-"))
        .filter(
            ({ holder, renewed }) => process.identities.includes(holder) && newest - renewed < ABANDONED_MILLISECONDS,
        )
        .map(({ id }) => id);
}

/** Only warns at the timeout: a Service may have no other eligible node. */
async function awaitServiceLeases(
    context: EndpointContext,
    process: KubeVipProcess,
    held: readonly string[],
    report: Report,
): Promise<void> {
    const missing = async (): Promise<string[]> =>
        (await readLeases(context))
            .filter(({ id, holder }) => held.includes(id) && ["", ...process.identities].includes(holder))
            .map(({ id }) => `no other node holds Lease ${id}`);
    try {
        const what = `kube-vip to move its Service addresses from ${process.host}`;
        await awaitElection(context, process, { what, missing, report });
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
        context.warn?.(`${error.message}; these addresses are down while ${process.host} is`);
    }
}

/**
 * Makes other nodes take over the Service addresses that a node announces, so that no Lease has to expire. Idempotent.
 */
export async function moveServiceAddresses(context: EndpointContext, host: string, report: Report): Promise<void> {
    // Skip the only control plane: while its API is down, no other node could hold a Lease anyway.
    if (inventoryHosts(context.inventory, "control-plane").every(({ name }) => name === host)) return;
    for (const process of await readKubeVip(context.remote, inventoryHost(context.inventory, host))) {
        if (process.unsupported !== undefined) continue;
        const leases = await readLeases(context);
        const held = serviceLeasesOf(process, leases);
        const leads = leases.some(({ id, holder }) => id === process.lease && process.identities.includes(holder));
        // Leave a process alone that also holds the API's VIP: stopping it would move that VIP without forwarding its
        // connections.
        if (held.length === 0 || (leads && process.addresses.length > 0)) continue;
        try {
            await stopKubeVip(context, process);
            await awaitServiceLeases(context, process, held, report);
            context.warn?.(`open connections to the Service addresses of ${held.join(", ")} may have been reset`);
        } finally {
            await restartKubeVip(context, host);
        }
    }
}
