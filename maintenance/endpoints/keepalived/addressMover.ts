import { Duration } from "../../../model/duration";
import type { ClusterInventory, InventoryHost } from "../../../model/inventory";
import { onlyOwner } from "../../cluster/address";
import type { Clock } from "../../base/clock";
import { errorLine } from "../../base/errorLine";
import { DeadlineError, until } from "../../base/until";
import { PREFERENCE_FILE } from "../../../model/preferenceFile";
import {
    CAN_TAKE_ADDRESS,
    endConnectionsScript,
    keepServingScript,
    passOnScript,
    reconnectScript,
    STOP_PASSING_ON,
    stopServingScript,
    unservedScript,
    type MovingAddress,
} from "../../../steps/virtualAddress/addressScripts";
import { parseAddresses, type HostAddresses } from "../../adapters/host/addressOutput";
import { runDetached } from "../../adapters/ssh/detachedStep";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { execOk, unlessUnreachable, type Remote } from "../../adapters/ssh/remote";
import { findSuccessor } from "./successor";

const SHORT = Duration.seconds(10);
/** keepalived moves it after three missed advertisements, which are a second apart at most by default. */
const MOVE_DEADLINE = Duration.seconds(20);
const POLL = Duration.milliseconds(200);
/** For answers that are under way and downloads that are nearly done. */
export const LAST_REQUESTS_SECONDS = 30;
/** For API connections to have a moment without a request under way. */
export const API_SECONDS = 15;
/** A restart of HAProxy on a busy host. */
const RESTART_MARGIN_SECONDS = 30;
const END_DEADLINE = Duration.seconds(API_SECONDS + LAST_REQUESTS_SECONDS + RESTART_MARGIN_SECONDS);

/** For a move and what comes before and after: who has the address, and the end of the old owner's connections. */
export const HAND_OVER_DEADLINE = MOVE_DEADLINE.times(2).plus(END_DEADLINE);

/** -1 gives the address away, 1 takes it, 0 leaves it with whoever has it. */
type Preference = -1 | 0 | 1;

/** Who is told of a move. */
export interface MoveWatch {
    /** What makes it less than seamless. */
    warn(line: string): void;
    /** What is seen while something is waited for. */
    report(line: string): void;
}

/** The steps of a move between two balancers. */
export class AddressMover {
    protected readonly balancers: readonly InventoryHost[];
    protected readonly moving: MovingAddress;

    constructor(
        protected readonly remote: Remote,
        protected readonly inventory: ClusterInventory,
        private readonly clock: Clock,
        protected readonly watch: MoveWatch,
    ) {
        this.balancers = inventory.loadBalancers.map(({ host }) => inventoryHost(inventory, host));
        const [first] = inventory.loadBalancers;
        this.moving = {
            address: inventory.endpoint.address,
            apiPort: inventory.endpoint.port,
            adminSocket: first !== undefined && "adminSocket" in first ? first.adminSocket : "",
            ingressPorts: ingressPorts(inventory),
            behindPound: inventory.endpoint.kind === "pound",
        };
    }

    /** @throws when no balancer answers */
    async owners(): Promise<string[]> {
        const asked = await Promise.allSettled(
            this.balancers.map(async (host) => {
                const { reachable } = await this.addresses(host.name);
                return reachable.includes(this.moving.address) ? host.name : undefined;
            }),
        );
        const answers = asked.filter((answer) => answer.status === "fulfilled");
        const failures = asked.filter((answer) => answer.status === "rejected").map(({ reason }) => errorLine(reason));
        const owners = answers.flatMap(({ value }) => value ?? []);
        if (owners.length === 0 && failures.length > 0)
            throw new Error(`the owner of the VIP ${this.moving.address} is unknown: ${failures.join("; ")}`);
        return owners;
    }

    /** The owner, waited for while the address is between two. */
    settledOwner(): Promise<string> {
        return this.awaitOwner("one load balancer", (owner) => owner !== undefined);
    }

    /** Another balancer that can take the address. @param leaving those that cannot be it @throws RefusedError when there is none */
    successor(owner: string, leaving: readonly string[] = [owner]): Promise<string> {
        const others = this.balancers.filter(({ name }) => !leaving.includes(name)).map(({ name }) => name);
        return findSuccessor({
            owner,
            leaving,
            others,
            moving: this.moving,
            assertCanTake: (host) => this.assertCanTake(host),
            unserved: (host) => this.unserved(host),
            clock: this.clock,
            report: (line) => this.watch.report(line),
        });
    }

    /** Moves the address away from a balancer, or finishes an interrupted move. */
    async handOver(from: string): Promise<void> {
        const owner = await this.settledOwner();
        if (owner === from) await this.move(from, await this.successor(from));
        else await this.finish(from, owner);
    }

    /** Undoes `handOver`. @param now whether the address moves back at once */
    async release(host: string, now: boolean): Promise<void> {
        const owner = await this.settledOwner();
        if (now && owner !== host) await this.move(owner, host);
        await this.level(host, now ? host : owner);
    }

    /** Moves the address and lets the connections of the old owner end. */
    async move(from: string, to: string): Promise<void> {
        await this.prepare(from, [to]);
        await Promise.all([this.prefer(from, -1), this.prefer(to, 1)]);
        try {
            await this.awaitOwner(to, (owner) => owner === to);
        } catch (error) {
            await Promise.all([this.prefer(from, 0), this.prefer(to, 0)]);
            await this.endPreparation(from, [to]);
            throw error;
        }
        await this.finish(from, to);
    }

    /** Ends what a move has left on the balancer that no longer has the address; nothing is left when it never had it. */
    async finish(host: string, owner: string): Promise<void> {
        if (host !== owner) await this.run(owner, reconnectScript(this.moving), "reconnecting its local clients");
        if (host !== owner && (await this.isStillServing(host))) {
            const left = await runDetached(
                this.remote,
                this.host(host),
                {
                    unit: "quorate-end-connections",
                    script: await this.closingScript(host),
                    what: "draining its connections",
                    deadline: END_DEADLINE,
                },
                { clock: this.clock, report: (line) => this.watch.report(line) },
            );
            if (left.trim() !== "0")
                this.watch.warn(
                    `${host}: ${left.trim()} connections were closed, still open after ${LAST_REQUESTS_SECONDS} s`,
                );
        }
        await this.endPreparation(host, [owner]);
        if (host !== owner) await this.prefer(owner, 0);
    }

    /**
     * Ends what moves have left on any balancer, wherever they broke off, and leaves the address with its owner. Of a balancer
     * that does not answer nothing is asked, unless it is `host`.
     */
    async level(host: string, owner: string): Promise<void> {
        const others: string[] = [];
        for (const { name } of this.balancers.filter(({ name }) => name !== host)) {
            const isServing = await this.isStillServing(name).catch(unlessUnreachable);
            if (isServing === undefined) continue;
            if (isServing) await this.finish(name, owner);
            others.push(name);
        }
        await this.finish(host, owner);
        for (const name of [...others, host]) {
            await this.run(name, STOP_PASSING_ON, "removing the forwarding rule");
            await this.prefer(name, 0);
        }
    }

    /** keepalived reads the file at once. */
    async prefer(host: string, preference: Preference): Promise<void> {
        await this.run(host, `echo ${preference} >${PREFERENCE_FILE}`, "setting keepalived's priority");
    }

    protected async assertCanTake(host: string): Promise<void> {
        await this.run(host, CAN_TAKE_ADDRESS, "checking whether it can take the VIP");
    }

    protected unserved(host: string): Promise<string> {
        return this.run(host, unservedScript(this.moving), "checking its HAProxy's backends");
    }

    /** Closes the old owner's connections, and prints how many were cut. */
    protected closingScript(_host: string): Promise<string> {
        return Promise.resolve(endConnectionsScript(this.moving, API_SECONDS, LAST_REQUESTS_SECONDS));
    }

    /** Where a host cannot do it, the address moves all the same, and connections of before are reset. */
    protected async prepare(from: string, successors: readonly string[]): Promise<void> {
        const old = this.host(from);
        try {
            for (const name of successors) {
                const script = passOnScript(this.moving, this.host(name).address, old.address);
                await this.run(name, script, "preparing to forward connections");
            }
            await this.run(from, keepServingScript(this.moving, old.address), "preparing to keep serving");
        } catch (error) {
            this.watch.warn(`connections to ${this.moving.address} will be reset when it moves: ${errorLine(error)}`);
            await this.endPreparation(from, successors);
        }
    }

    protected async endPreparation(old: string, successors: readonly string[]): Promise<void> {
        for (const name of successors) await this.run(name, STOP_PASSING_ON, "removing the forwarding rule");
        await this.run(old, stopServingScript(this.moving, this.host(old).address), "releasing the VIP");
    }

    private async isStillServing(host: string): Promise<boolean> {
        return (await this.addresses(host)).onLoopback.includes(this.moving.address);
    }

    private async addresses(host: string): Promise<HostAddresses> {
        return parseAddresses(
            await this.run(host, `ip -j -4 addr show to ${this.moving.address}`, "listing IP addresses"),
        );
    }

    protected async awaitOwner(whom: string, satisfied: (owner: string | undefined) => boolean): Promise<string> {
        const owner = await until({
            what: `${whom} to hold the VIP ${this.moving.address}`,
            deadline: MOVE_DEADLINE,
            interval: POLL,
            clock: this.clock,
            observe: async () => onlyOwner(await this.owners()),
            satisfied,
            describe: (seen) => (seen === undefined ? "it has no owner, or several" : `${seen} holds it`),
            report: (line) => this.watch.report(line),
        });
        if (owner === undefined) throw new DeadlineError(whom, "it has no owner", MOVE_DEADLINE);
        return owner;
    }

    protected host(name: string): InventoryHost {
        const found = this.balancers.find((host) => host.name === name);
        if (found === undefined) throw new Error(`${name} is not a load balancer`);
        return found;
    }

    protected run(host: string, script: string, what: string): Promise<string> {
        return execOk(this.remote, this.host(host), script, { timeout: SHORT, what });
    }
}

function ingressPorts({ loadBalancers }: ClusterInventory): number[] {
    const ports = loadBalancers.flatMap(({ frontends, backends }) =>
        frontends
            .filter(({ backend }) => backends.some(({ name, purpose }) => name === backend && purpose === "ingress"))
            .map(({ port }) => port),
    );
    return [...new Set(ports)];
}
