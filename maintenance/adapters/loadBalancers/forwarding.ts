import { Duration } from "../../../model/duration";
import type { ClusterInventory, InventoryHost } from "../../../model/inventory";
import { onlyOwner, type AddressControl, type VipObstacle } from "../../ports/address";
import { errorLine } from "../../base/errors";
import { until } from "../../base/until";
import {
    CHECK_FORWARDING,
    keepServingScript,
    startForwardingScript,
    reconnectScript,
    resetConnectionsScript,
    STOP_PASSING_ON,
    stopServingScript,
} from "../../../steps/virtualAddress/addressScripts";
import { runDetached } from "../ssh/detachedStep";
import { inventoryHost } from "../ssh/inventoryHost";
import { unlessUnreachable } from "../ssh/remote";
import type { Report } from "../../ports/report";
import { AGE_LIMIT_ADVICE } from "./connectionAge";
import { type EndpointContext, runOn } from "./balancer";
import { addressesOf, possibleOwners, type Vip, vipOwners } from "./vip";

/**
 * The timeout for the VIP to move. keepalived moves it after three missed advertisements, which by default are at most
 * a second apart.
 */
const MOVE_DEADLINE = Duration.seconds(20);
const POLL = Duration.milliseconds(200);
/** How long to wait for responses in flight and nearly finished downloads. */
export const LAST_REQUESTS_SECONDS = 30;
/** How long to wait for a moment in which an API connection has no request in flight. */
export const API_SECONDS = 15;
/** Allows for a restart of HAProxy on a busy host. */
const RESTART_MARGIN_SECONDS = 30;
const END_DEADLINE = Duration.seconds(API_SECONDS + 2 * LAST_REQUESTS_SECONDS + RESTART_MARGIN_SECONDS);
const CLOSING = { unit: "quorate-end-connections", what: "draining its connections", deadline: END_DEADLINE };

/** The timeout for a whole VIP move: finding the owner, the move, and closing the previous owner's connections. */
export const HAND_OVER_DEADLINE = MOVE_DEADLINE.times(2).plus(END_DEADLINE);

/**
 * Moves any VIP without resetting its connections: the next owner forwards their packets, and the previous one keeps serving them
 * until they are closed (TRAPS 70). Without a VIP, there is nothing to change.
 */
export function withForwarding(vip: Vip | undefined, context: EndpointContext): Omit<AddressControl, "moveServices"> {
    const move = (report: Report = () => undefined) => vip && new VipMove(vip, context, report);
    const obstacles = async (): Promise<readonly VipObstacle[]> => {
        const owner = onlyOwner(await vipOwners(context));
        return owner === undefined ? [] : (vip?.obstacles?.(owner) ?? []);
    };
    return {
        ...(vip?.obstacles && possibleOwners(context.inventory).length > 1 && { obstacles }),
        addresses: async (host) => (await addressesOf(context, host)).reachable,
        owners: () => vipOwners(context),
        handOver: async (from, report) => move(report)?.handOver(from),
        release: async (host, { now, report }) => move(report)?.release(host, now),
        retire: async (leaving, report) => move(report)?.retire(leaving),
        forget: async (gone) => vip?.forget?.(gone),
    };
}

class VipMove {
    private readonly endpoint: ClusterInventory["endpoint"];

    constructor(
        private readonly vip: Vip,
        private readonly context: EndpointContext,
        private readonly report: Report,
    ) {
        this.endpoint = context.inventory.endpoint;
    }

    /** Also finishes an interrupted move. */
    async handOver(from: string): Promise<void> {
        const owner = await this.awaitOwner();
        if (owner === from) await this.move(from, await this.vip.successors(from, [from], this.report));
        else await this.complete(from, owner);
    }

    async release(host: string, now: boolean): Promise<void> {
        const { vip, context } = this;
        // Rejoin the election first, because an interrupted move may have left the VIP without an owner.
        if (!vip.choosesOwner && (await vipOwners(context)).length === 0) await vip.rejoin(host);
        let owner = await this.awaitOwner();
        if (now && owner !== host) {
            if (vip.choosesOwner) owner = await this.move(owner, [host]);
            else context.warn?.(`the VIP stays on ${owner}: its hosts elect the owner themselves`);
        }
        await this.cleanUp(host, owner);
    }

    async retire(leaving: readonly string[]): Promise<void> {
        const owner = await this.awaitOwner();
        const successors = leaving.includes(owner) ? await this.vip.successors(owner, leaving, this.report) : [];
        const next = await this.move(owner, successors);
        for (const host of leaving) {
            // Finish the move, in case an earlier attempt was interrupted.
            if (host !== owner) await this.finish(host, next);
            await this.vip.resign(host, [], this.report);
        }
    }

    /** @returns the owner afterwards */
    private async move(from: string, successors: readonly string[]): Promise<string> {
        if (successors.length === 0) return from;
        await this.startForwarding(from, successors);
        let next: string;
        try {
            await this.vip.resign(from, successors, this.report);
            next = await this.awaitOwner(successors);
        } catch (error) {
            await Promise.all([from, ...successors].map((host) => this.vip.rejoin(host)));
            await this.stopForwarding(from, successors);
            throw error;
        }
        await this.complete(from, next);
        return next;
    }

    /** The rest of a move, once the VIP has its new owner. An interrupted attempt may have prepared any candidate. */
    private async complete(from: string, owner: string): Promise<void> {
        await this.vip.moved?.(from);
        await this.finish(from, owner);
        // Remove the other candidates' forwarding rules last: if one announced the VIP and then lost the election,
        // clients still send to it for some seconds.
        for (const name of possibleOwners(this.context.inventory))
            if (name !== from && name !== owner) await this.removeRule(name).catch(unlessUnreachable);
    }

    /** Closes the connections that a previous owner still serves, and stops forwarding them. */
    private async finish(host: string, owner: string): Promise<void> {
        if (this.vip.cannotForward) return;
        if (host !== owner) await this.run(owner, reconnectScript(this.endpoint), "reconnecting its local clients");
        if (host !== owner && (await this.isStillServing(host))) await this.closeConnections(host, owner);
        await this.stopForwarding(host, [owner]);
        if (host !== owner) await this.vip.rejoin(owner);
    }

    /** Closes the connections between requests if the new owner forwards them, and otherwise immediately. */
    private async closeConnections(host: string, owner: string): Promise<void> {
        const { remote, clock, warn } = this.context;
        if ((await this.run(owner, CHECK_FORWARDING, "checking the forwarding rule")).trim() === "missing") {
            await this.run(host, resetConnectionsScript(this.endpoint), "closing its connections");
            return;
        }
        const step = { ...CLOSING, script: await this.vip.closingScript(host) };
        const cut = (await runDetached(remote, this.host(host), step, { clock, report: this.report })).trim();
        if (cut !== "0")
            warn?.(`${host}: ${cut} connections did not end in time, and were closed; ${AGE_LIMIT_ADVICE}`);
    }

    /** Removes what interrupted moves have left on any candidate. Skips unreachable ones, except `host`. */
    private async cleanUp(host: string, owner: string): Promise<void> {
        const others: string[] = [];
        for (const name of possibleOwners(this.context.inventory).filter((name) => name !== host)) {
            const isServing = await this.isStillServing(name).catch(unlessUnreachable);
            if (isServing === undefined) continue;
            if (isServing) await this.finish(name, owner);
            others.push(name);
        }
        await this.finish(host, owner);
        for (const name of [...others, host]) {
            await this.removeRule(name);
            await this.vip.rejoin(name);
        }
    }

    /** Makes each successor forward the previous owner's connections. If a host cannot forward, the VIP still moves. */
    private async startForwarding(from: string, successors: readonly string[]): Promise<void> {
        const { vip, endpoint, context } = this;
        if (vip.cannotForward) return;
        const previous = this.host(from).address;
        const warnOf = (effect: string) => (error: unknown) => context.warn?.(`${effect}: ${errorLine(error)}`);
        for (const name of successors) {
            const script = startForwardingScript(endpoint, this.host(name).address, previous);
            const effect = `if ${name} gets the VIP, open connections cannot be forwarded: they are closed, and clients must reconnect`;
            await this.run(name, script, "preparing to forward connections").catch(warnOf(effect));
        }
        if (successors.length > 1)
            await vip.narrowElection?.(successors).catch(warnOf("several hosts may take the VIP for a moment"));
        // Needed even without forwarding, because only a host that has the address can close its connections.
        const script = keepServingScript(endpoint, previous, !vip.choosesOwner);
        await this.run(from, script, "preparing to keep serving").catch(
            warnOf(`open connections to ${endpoint.address} will be lost when it moves`),
        );
    }

    private async stopForwarding(from: string, successors: readonly string[]): Promise<void> {
        if (this.vip.cannotForward) return;
        for (const name of successors) await this.removeRule(name);
        await this.run(
            from,
            stopServingScript(this.endpoint, this.host(from).address, !this.vip.choosesOwner),
            "releasing the VIP",
        );
    }

    private async removeRule(host: string): Promise<void> {
        await this.run(host, STOP_PASSING_ON, "removing the forwarding rule");
    }

    private async isStillServing(host: string): Promise<boolean> {
        return (await addressesOf(this.context, host)).onLoopback.includes(this.endpoint.address);
    }

    /** Waits for a single owner. @param among by default, any candidate */
    private awaitOwner(among?: readonly string[]): Promise<string> {
        return until({
            what: `${among?.join(" or ") ?? "one host"} to hold the VIP ${this.endpoint.address}`,
            deadline: MOVE_DEADLINE,
            interval: POLL,
            clock: this.context.clock,
            observe: async () => onlyOwner(await vipOwners(this.context)) ?? "",
            satisfied: (owner) => among?.includes(owner) ?? owner !== "",
            describe: (owner) => (owner === "" ? "it has no owner, or several" : `${owner} holds it`),
            report: this.report,
        });
    }

    private host(name: string): InventoryHost {
        return inventoryHost(this.context.inventory, name);
    }

    private run(host: string, script: string, what: string): Promise<string> {
        return runOn(this.context, host, script, what);
    }
}
