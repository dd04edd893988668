import type { InventoryHandWritten } from "../../../model/inventory";
import {
    closeConnectionsScript,
    POSTPONE_KEEPALIVED,
    startKeepalivedScript,
    stopKeepalivedScript,
} from "../../../steps/handWritten/handWrittenScripts";
import { STOP_PASSING_ON, unservedScript } from "../../../steps/virtualAddress/addressScripts";
import { AddressMover, API_SECONDS, LAST_REQUESTS_SECONDS } from "./addressMover";
import { bindsOf, frontendsOf, readsHttp, runningHaproxy } from "../haproxy/haproxySetup";
import { readKeepalived, takesVipBack } from "./keepalivedSetup";

/**
 * Moves the VIP of a hand-written keepalived, which has no priority file, by stopping it on the owner. The others elect the next
 * owner, so all of them prepare to forward connections.
 */
export class StoppingMover extends AddressMover {
    override async handOver(from: string): Promise<void> {
        const owner = await this.settledOwner();
        if (owner !== from) return this.finish(from, owner);
        await this.successor(from);
        const { keepalivedUnit: unit } = this.declared(from);
        if (unit === undefined && !(await this.returnsAsBackup(from))) {
            this.watch.warn(
                `the VIP stays on ${from} until it reboots: its keepalived cannot be kept from taking it back`,
            );
            return;
        }
        const others = this.balancers.map(({ name }) => name).filter((name) => name !== from);
        await this.prepare(from, others);
        let next: string;
        try {
            await this.run(from, stopKeepalivedScript(unit), "stopping keepalived");
            next = await this.awaitOwner("another load balancer", (seen) => seen !== undefined && seen !== from);
        } catch (error) {
            await this.prefer(from, 0);
            await this.endPreparation(from, others);
            throw error;
        }
        if (unit !== undefined) await this.run(from, POSTPONE_KEEPALIVED, "postponing keepalived's start");
        for (const name of others.filter((other) => other !== next))
            await this.run(name, STOP_PASSING_ON, "removing the forwarding rule");
        await this.finish(from, next);
    }

    override async release(host: string, now: boolean): Promise<void> {
        // First: an interrupted move may have left the VIP without an owner.
        if ((await this.owners()).length === 0) await this.prefer(host, 0);
        const owner = await this.settledOwner();
        if (now && owner !== host)
            this.watch.warn(`the VIP stays on ${owner}: this keepalived elects its owner itself`);
        await this.level(host, owner);
    }

    /** The only preference is to take part in the election again. */
    override async prefer(host: string, _preference: number): Promise<void> {
        const { keepalivedUnit: unit } = this.declared(host);
        if (unit !== undefined) await this.run(host, startKeepalivedScript(unit), "starting keepalived");
    }

    protected override async assertCanTake(host: string): Promise<void> {
        if ((await readKeepalived(this.remote, this.host(host), this.moving.address)) === undefined)
            throw new Error(`${host}: no keepalived with the VIP is running`);
    }

    protected override async unserved(host: string): Promise<string> {
        const { adminSocket } = await runningHaproxy(this.remote, this.host(host), this.declared(host));
        if (adminSocket === undefined) return "";
        return this.run(host, unservedScript({ adminSocket }), "checking its HAProxy's backends");
    }

    protected override async closingScript(host: string): Promise<string> {
        const haproxy = await runningHaproxy(this.remote, this.host(host), this.declared(host));
        const ports = (isHttp: boolean) =>
            frontendsOf(haproxy)
                .filter((frontend) => readsHttp(frontend) === isHttp)
                .flatMap(bindsOf)
                .map(({ port }) => port);
        const closing = { ...haproxy, address: this.moving.address, tcpPorts: ports(false), httpPorts: ports(true) };
        return closeConnectionsScript(closing, API_SECONDS, LAST_REQUESTS_SECONDS);
    }

    /** kubelet restarts a pod's keepalived at once. */
    private async returnsAsBackup(host: string): Promise<boolean> {
        const found = await Promise.all(
            this.balancers.map((each) => readKeepalived(this.remote, each, this.moving.address)),
        );
        const own = found[this.balancers.indexOf(this.host(host))];
        const all = found.filter((each) => each !== undefined);
        return own?.supervisor.kind === "pod" && !takesVipBack(own, all);
    }

    private declared(host: string): InventoryHandWritten {
        const found = this.inventory.loadBalancers.find((balancer) => balancer.host === host);
        if (found?.kind !== "hand-written") throw new Error(`${host} is not a hand-written load balancer`);
        return found;
    }
}
