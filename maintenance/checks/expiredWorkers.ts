import { inventoryHosts } from "../../model/inventory";
import { expiresBy, type HostCertificates } from "../ports/certificates";
import type { SharedFacts } from "./facts/sharedFacts";
import type { DisruptionFacts } from "../ports/disruptionFacts";
import { balancerServers } from "./balancerServers";
import type { Check } from "../base/check";
import { GATE } from "./checks";
import { misdirectedNodes, nodes } from "./nodesReady";

/** Workers whose Node is missing or not Ready. */
export function unreadyWorkers(facts: Pick<DisruptionFacts, "inventory" | "nodes">): string[] {
    const ready = new Set(facts.nodes.filter((node) => node.ready).map(({ name }) => name));
    return inventoryHosts(facts.inventory, "worker").flatMap(({ name }) => (ready.has(name) ? [] : [name]));
}

/**
 * The gate of a certificate renewal. Workers that are down with an expired certificate cannot come back before they are renewed, so their
 * nodes and load balancer backends block no host.
 * @param certificates of at least the {@link unreadyWorkers}; others are not excused
 */
export function renewalGate(facts: DisruptionFacts, certificates: HostCertificates, now: Date): Check<SharedFacts>[] {
    const expired = unreadyWorkers(facts).filter((name) => {
        const found = certificates[name] ?? [];
        return typeof found !== "string" && expiresBy(found, now);
    });
    const excusing = (check: Check<SharedFacts>): Check<SharedFacts> => ({
        ...check,
        findings: (view) => check.findings(view).filter(({ subject, host = subject }) => !expired.includes(host)),
    });
    const gate = GATE.map((check) => (check === nodes || check === balancerServers ? excusing(check) : check));
    return [...gate, misdirectedNodes];
}
