import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { renderHostScript } from "../../../steps/hostScript";
import { renderForgetPeer } from "../../../steps/loadBalancer/forgetPeer";
import type { AddressControl } from "../../cluster/address";
import type { Report } from "../../cluster/report";
import type { Clock } from "../../base/clock";
import { StoppingMover } from "./stoppingMover";
import { AddressMover } from "./addressMover";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { execOk, unlessUnreachable, type Remote } from "../../adapters/ssh/remote";

/** keepalived reads its configuration anew; another step may have its turn on the host before. */
const FORGET = Duration.seconds(60);

/** keepalived's address on the load balancers, over SSH. @param warn told what makes a move less than seamless */
export function openVirtualAddress(
    remote: Remote,
    inventory: ClusterInventory,
    clock: Clock,
    warn: (line: string) => void,
): AddressControl {
    const Mover = inventory.loadBalancers.some(({ kind }) => kind === "hand-written") ? StoppingMover : AddressMover;
    const moverFor = (report: Report = () => undefined): AddressMover =>
        new Mover(remote, inventory, clock, { warn, report });
    return {
        owners: () => moverFor().owners(),
        async handOver(from, report) {
            if (inventory.endpoint.kind !== "external") await moverFor(report).handOver(from);
        },
        async release(host, { now, report }) {
            if (inventory.endpoint.kind !== "external") await moverFor(report).release(host, now);
        },
        async retire(leaving, report) {
            const mover = moverFor(report);
            const owner = await mover.settledOwner();
            const next = leaving.includes(owner) ? await mover.successor(owner, leaving) : owner;
            if (next !== owner) await mover.move(owner, next);
            for (const host of leaving) {
                // What an earlier attempt has left on it.
                if (host !== owner) await mover.finish(host, next);
                await mover.prefer(host, -1);
            }
        },
        async forget(gone) {
            const { address } = inventoryHost(inventory, gone);
            const others = inventory.loadBalancers.filter(({ host }) => host !== gone);
            await Promise.all(others.map(({ host }) => forgetPeer(remote, inventory, host, address)));
        },
    };
}

/** A balancer that does not answer stays as it is: it will go on telling a host that is gone, which harms nobody. */
async function forgetPeer(remote: Remote, inventory: ClusterInventory, host: string, peer: string): Promise<void> {
    const script = renderHostScript(renderForgetPeer(peer), { cluster: inventory.clusterName, host });
    const options = { timeout: FORGET, what: `forgetting ${peer}` };
    await execOk(remote, inventoryHost(inventory, host), script, options).catch(unlessUnreachable);
}
