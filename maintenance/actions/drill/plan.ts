import { Duration } from "../../../model/duration";
import type { ClusterInventory, InventoryLoadBalancer } from "../../../model/inventory";
import { unitOf } from "../../adapters/loadBalancers/design";
import { isOwnMachine } from "../../base/machineName";
import { canReplace } from "../../checks/disruption/drainedPeers";
import type { ClusterPorts } from "../../ports/clusterPorts";
import { distributionOf } from "../../ports/distributions/distribution";
import type { FaultControl } from "../../ports/faults";
import type { Drill, Scenario } from "./drills";
import { expectedResponse } from "./responses";
import { candidates, drillBlockers, type DrillFacts, faultOn, targetTitle } from "./targets";

/** A drill's fault, and the hosts that get it. */
export interface PlacedFault {
    readonly drill: Drill;
    readonly hosts: readonly string[];
    /** When the cluster reacted, in milliseconds since 1970. */
    detectedAt?: number;
    /** For an isolation, when its hosts revert it, in milliseconds since 1970. They are unreachable until then. */
    isolatedUntil?: number;
}

/** The cluster's ports, and those of a drill. */
export type DrillPorts = ClusterPorts & { readonly faults: FaultControl };

/** The context of a drill's phases. */
export interface DrillContext {
    readonly inventory: ClusterInventory;
    readonly ports: DrillPorts;
    readonly settings: {
        readonly seed: number;
        /** The route of the application that the prober measures. */
        readonly route: { readonly host: string; readonly path: string } | undefined;
        /** The timeout for the cluster to become healthy after a fault was cleared. */
        readonly recoverTimeout: Duration;
        /** How long a fault is held for a new alert; undefined if none is required. */
        readonly requireAlert: Duration | undefined;
    };
}

/**
 * A fault is held this much longer than the allowed outage and the expected detection time. If it ended sooner, a
 * cluster that never fails over would pass.
 */
export const MARGIN = Duration.seconds(3);
const MIN_HOLD_SECONDS = 12;
/** Each host reverts its fault by itself, in case quorate dies. quorate has this long to revert it first. */
const EXPIRY = Duration.seconds(15);
/** How many hosts are checked as candidates for a fault. */
const MAX_CANDIDATES = 7;
/** Faults that must not be injected on the host that runs quorate, which could then neither observe nor record them. */
const DISABLING: readonly Drill["fault"]["kind"][] = ["reset", "isolate", "disk"];

/**
 * Chooses hosts that the cluster can lose at the same time, or returns why there are none. Each host gets at most one
 * fault.
 */
export async function placeFaults(
    { drills }: Scenario,
    facts: DrillFacts,
    ports: DrillPorts,
    seed: number,
): Promise<readonly PlacedFault[] | string> {
    let choices: PlacedFault[][] = [[]];
    for (const drill of drills) {
        const own = candidates(drill.target, facts, seed).slice(0, MAX_CANDIDATES);
        if (own.length === 0) return `it needs ${targetTitle(drill.target)}, and the cluster has none`;
        choices = choices.flatMap((placed) =>
            own
                .filter((hosts) => !hostsOf(placed).some((host) => hosts.includes(host)))
                .map((hosts) => [...placed, { drill, hosts }]),
        );
    }
    let first: string | undefined;
    for (const placed of choices) {
        const blockers = [
            ...drillBlockers(facts, hostsOf(placed.filter(({ drill }) => !drill.losesQuorum))),
            ...balancerOutages(facts.inventory, hostsOf(placed.filter(({ drill }) => stopsBalancer(drill)))),
        ];
        const query = () =>
            placed.flatMap(({ drill, hosts }) => hosts.map((host) => whyNot(host, drill, facts, ports)));
        const reasons = blockers.length > 0 ? blockers : (await Promise.all(query())).flat();
        if (reasons.length === 0) return placed;
        first ??= reasons.join("; ");
    }
    return first ?? `it needs ${targetsOf(drills)} on different hosts`;
}

/** The hosts that get these faults. */
export function hostsOf(faults: readonly PlacedFault[]): string[] {
    return faults.flatMap(({ hosts }) => hosts);
}

/** A description, as in `the etcd leader and a worker`. */
export function targetsOf(drills: readonly Drill[]): string {
    return drills.map(({ target }) => targetTitle(target)).join(" and ");
}

async function whyNot(host: string, { fault }: Drill, facts: DrillFacts, ports: DrillPorts): Promise<string[]> {
    if (fault.kind === "overload") return [];
    if (DISABLING.includes(fault.kind) && isOwnMachine(facts.bootIds[host]))
        return [`${host}: quorate runs on it; run this drill from another machine`];
    const own = faultOn(host, fault, facts.inventory);
    const why = typeof own === "string" ? own : await ports.faults.obstacle(host, own);
    // quorate has not set this host up, so its services may not start after a reset.
    const isBootUnknown = fault.kind === "reset" && !distributionOf(facts.inventory).hasStack;
    const atBoot = isBootUnknown ? (await ports.hosts.rebootObstacles(host, true)).problems : [];
    return [why, ...atBoot].filter((reason) => reason !== undefined).map((reason) => `${host}: ${reason}`);
}

/** How long the faults last at least. A killed process or a reset host returns by itself. */
export function holdOf({ drills, limits }: Scenario): Duration {
    const isInstant = drills.every(({ fault }) => fault.kind === "kill" || fault.kind === "reset");
    return MARGIN.plus(Duration.seconds(isInstant ? 0 : Math.max(limits.api, limits.ingress, MIN_HOLD_SECONDS)));
}

/**
 * When a scenario's fault reverts by itself. An isolated host is unreachable, so it cannot be reverted earlier.
 * @param alertTimeout how long the scenario waits for an alert
 */
export function lifetimeOf(drill: Drill, scenario: Scenario, before: DrillFacts, alertTimeout?: Duration): Duration {
    const detections = scenario.drills.map((each) => expectedResponse(each, before)?.limit ?? 0);
    const seconds = Math.max(holdOf(scenario).wholeSeconds, ...detections, alertTimeout?.wholeSeconds ?? 0);
    const needed = Duration.seconds(Math.ceil(seconds));
    return drill.fault.kind === "isolate" ? needed : needed.plus(EXPIRY);
}

/** Whether a drill stops the load balancer on its host, if there is one. */
function stopsBalancer({ target, fault }: Drill): boolean {
    return target === "vip-owner" || fault.kind === "isolate" || fault.kind === "reset";
}

/**
 * Why clients would have no load balancer while those on these hosts are stopped. If none stays at all, the check
 * `virtual-address` reports that.
 */
function balancerOutages({ loadBalancers }: ClusterInventory, stopped: readonly string[]): string[] {
    const staying = loadBalancers.filter(({ host }) => !stopped.includes(host));
    if (staying.length === 0) return [];
    return loadBalancers
        .filter((own) => stopped.includes(own.host) && !staying.some((other) => servesClientsOf(own, other)))
        .map(
            ({ host }) =>
                `${host}: no other load balancer has all its backends and can take over its clients: give another one the same setup, and update the cluster file with \`quorate discover --save FILE\``,
        );
}

/** Backends and units may have other names there. */
function servesClientsOf(own: InventoryLoadBalancer, other: InventoryLoadBalancer): boolean {
    if (canReplace(other, own)) return true;
    const [needed, offered] = [listeners(own), listeners(other)];
    const takesVip = unitOf(own, "keepalived") === undefined || unitOf(other, "keepalived") !== undefined;
    return takesVip && needed.length > 0 && needed.every((listener) => offered.includes(listener));
}

/** The purpose and port of each backend, or its name if it has no port of its own. */
function listeners({ backends, frontends }: InventoryLoadBalancer): string[] {
    return backends.flatMap(({ name, purpose }) => {
        const ports = frontends.filter(({ backend }) => backend === name).map(({ port }) => `${purpose}:${port}`);
        return ports.length > 0 ? ports : [name];
    });
}
