import type { ClusterInventory } from "../../model/inventory";
import type { NodeView } from "./nodes";

/** The facts from which each host's zone is determined. */
export interface ZoneFacts {
    readonly inventory: Pick<ClusterInventory, "hosts">;
    readonly nodes: readonly Pick<NodeView, "name" | "zone">[];
}

/** By host, its `zone`, or else its node's label. A host with neither is missing. */
export function hostZones({ inventory, nodes }: ZoneFacts): ReadonlyMap<string, string> {
    return new Map([...nodes, ...inventory.hosts].flatMap(({ name, zone }) => (zone ? [[name, zone]] : [])));
}

/**
 * Groups items by zone, and keeps their order within each. Zones are in the order of their last items, so what was put last, such as
 * the etcd leader, stays last. Items without a zone form a group of their own.
 */
export function byZone<T>(items: readonly T[], zoneOf: (item: T) => string | undefined): T[][] {
    return [...Map.groupBy(items.toReversed(), zoneOf).values()].map((group) => group.reverse()).reverse();
}

/** Compares hosts by the names of their zones; those without one come last. */
export function zoneOrder(facts: ZoneFacts): (a: string, b: string) => number {
    const zones = hostZones(facts);
    const names = [...new Set(zones.values())].sort(new Intl.Collator("en", { numeric: true }).compare);
    const rank = (host: string): number => (zones.has(host) ? names.indexOf(zones.get(host) ?? "") : names.length);
    return (a, b) => rank(a) - rank(b);
}
