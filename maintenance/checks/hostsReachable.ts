import { hasMember, type InventoryHost } from "../../model/inventory";
import { loginText } from "../adapters/ssh/remote";
import { isHealthyVoter } from "../ports/etcd";
import { fenceCommandFor } from "../ports/power";
import { remediesFor } from "../ports/distributions/distribution";
import type { SharedFacts } from "./facts/sharedFacts";
import { withoutName } from "../base/withoutName";
import { problem, type Check } from "../base/check";

/** Matches the error of a host that accepted the login, and then timed out running a command. */
const SLOW = /timed out after \S+ running/;
const REFUSED = /ECONNREFUSED|Connection refused/;

/**
 * Every host of the inventory is reachable over SSH, with its pinned key. A host that is already down counts as one
 * outage.
 */
export const hostsReachable: Check<SharedFacts> = {
    name: "hosts-reachable",
    title: "every host answers SSH",

    findings: (view) =>
        view.inventory.hosts
            .filter(({ name }) => name in view.unreachable)
            .map((host) =>
                problem({
                    subject: host.name,
                    found: withoutName(view.unreachable[host.name] ?? "", host.name),
                    expected: `SSH ${loginText(host)}`,
                    next: advice(view, host),
                }),
            ),
};

/** An unhealthy member's list may be outdated, and a member without a known host may be this one. */
function isRemoved(etcd: SharedFacts["etcd"], name: string): boolean {
    if (typeof etcd === "string") return false;
    return etcd.members.some(isHealthyVoter) && etcd.members.every(({ host }) => host !== "" && host !== name);
}

function advice({ inventory, unreachable, etcd }: SharedFacts, host: InventoryHost): string {
    const error = unreachable[host.name] ?? "";
    if (SLOW.test(error)) return "it may only be slow: check its load and network, or raise --timeout";
    if (hasMember(inventory, host.name) && isRemoved(etcd, host.name)) {
        const { dropLostHost, rejoinHost } = remediesFor(inventory);
        return `its etcd member has been removed; if the host is lost, keep it off, ${dropLostHost}; if you reinstall it, ${rejoinHost}`;
    }
    const next = inventory.hosts.every(({ name }) => name in unreachable)
        ? "no host is reachable: check their power, and this machine's network, SSH login and load, or raise --timeout"
        : `check its power, console and network; ${deadHostAdvice(host)}${timeoutAdvice(error)}`;
    return REFUSED.test(error) ? `${next}; if a firewall limits connections, as \`ufw limit\` does, wait 30 s` : next;
}

/** How to continue without an unreachable host. */
export function deadHostAdvice(host: InventoryHost): string {
    // A hung or partitioned host looks the same as one that is off, and may still write to its volumes.
    const fence = `run \`${fenceCommandFor(host)}\` to continue without it`;
    if (host.power === undefined) return `if it is dead, turn it off by hand, then ${fence}`;
    return `if it is dead, ${fence}, or \`quorate repair ${host.name}\` to power-cycle it`;
}

/** A clause to append to the advice for a host, if its error is a timeout of quorate, ssh2 or OpenSSH. Otherwise empty. */
export function timeoutAdvice(error: string): string {
    return /no response within|timed out/i.test(error) ? "; if it is only slow, raise --timeout" : "";
}
