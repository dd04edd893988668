import assert from "node:assert/strict";
import { UnreachableError, type Remote, type RemoteHost } from "../../../../../../maintenance/adapters/ssh/remote";
import { DetachedHost, type Fault } from "../../../../../fakes/detachedHost";
import { fakeClock } from "../../../../../fakes/fakeClock";
import { sampleInventory } from "../../../../../fakes/sampleCluster";
import { openVirtualAddress } from "../../../../../fakes/endpoint";

/** The VIP. */
export const ADDRESS = "10.89.0.10";

/** Two load balancers between which keepalived moves the VIP, to the one with the higher preference. */
export class FakePair implements Remote {
    owner: string | undefined = "lb1";
    readonly preference = new Map([
        ["lb1", 0],
        ["lb2", 0],
    ]);
    readonly onLoopback = new Set<string>();
    readonly passingOn = new Set<string>();
    readonly done: string[] = [];
    /** The load balancers whose local connections were reset, each with the VIP's owner at that time. */
    readonly reconnected: string[] = [];
    isStuck = false;
    canPassOn = true;
    unfit = "";
    /** Backends without a healthy server, by load balancer. */
    readonly unserved = new Map<string, string[]>();
    unreachable = "";

    exec(host: RemoteHost, command: string) {
        if (host.name === this.unreachable) return Promise.reject(new UnreachableError(host.name, "no SSH"));
        const failed = this.run(host.name, command);
        return Promise.resolve({
            code: failed === "" ? 0 : 1,
            stdout: this.output(host.name, command),
            stderr: failed,
        });
    }

    close(): void {}

    private run(host: string, command: string): string {
        const [, preference] = /^echo (-?\d) >/.exec(command) ?? [];
        if (preference !== undefined) this.prefer(host, Number(preference));
        if (command.includes("for unit in")) return host === this.unfit ? "haproxy is not active" : "";
        if (command.includes("nft -f -")) {
            if (!this.canPassOn) return "nft: command not found";
            this.passingOn.add(host);
        }
        if (command.includes("nft delete table") && !command.includes("nft -f")) this.passingOn.delete(host);
        if (command.includes("addr replace")) this.onLoopback.add(host);
        if (command.includes("addr del")) this.onLoopback.delete(host);
        if (command.startsWith("# quorate: reconnect")) this.reconnected.push(`${host}, ${this.owner} has it`);
        if (command.includes("restart haproxy")) this.done.push(`${host} ended its connections, ${this.owner} has it`);
        return "";
    }

    private prefer(host: string, preference: number): void {
        this.preference.set(host, preference);
        if (this.isStuck) return;
        const wants = [...this.preference].sort(([, one], [, other]) => other - one)[0];
        if (wants !== undefined && wants[1] > (this.preference.get(this.owner ?? "") ?? -9)) this.owner = wants[0];
    }

    private output(host: string, command: string): string {
        if (command.includes("restart haproxy")) return "0\n";
        if (command.startsWith("# quorate: unserved"))
            return (this.unserved.get(host) ?? []).map((name) => `${name}\n`).join("");
        const on = [...(this.owner === host ? ["eth0"] : []), ...(this.onLoopback.has(host) ? ["lo"] : [])];
        return JSON.stringify(on.map((ifname) => ({ ifname, addr_info: [{}, { family: "inet", local: ADDRESS }] })));
    }
}

/** The real VIP control for this pair. */
export function open(pair: FakePair, warnings: string[] = [], faults: readonly Fault[] = []) {
    const clock = fakeClock();
    const remote = new DetachedHost(pair, { clock, faults });
    return openVirtualAddress(remote, sampleInventory(), clock, (line) => warnings.push(line));
}

/** Asserts that a move has left nothing on either host. */
export function assertTidy(pair: FakePair): void {
    assert.deepEqual([[...pair.onLoopback], [...pair.passingOn]], [[], []]);
}
