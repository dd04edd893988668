import type { Duration } from "../../../model/duration";
import { type ClusterInventory, type InventoryHost, inventoryHosts } from "../../../model/inventory";
import { staggered } from "../../base/staggered";
import { type QueryResult, tryQuery } from "./queryResult";

/** Queries one host. The timeout starts when the query does. */
export type HostQuery = <T>(host: InventoryHost, query: () => Promise<T>) => Promise<QueryResult<T>>;

const MIN_WORKERS = 4;
/** Bounds the time that a cluster of any size takes if all its workers are unreachable. */
const MAX_ROUNDS = 10;

/**
 * Queries a few workers at a time, and all other hosts at once: the queries of hundreds would time out waiting for each other. The
 * queries that are waiting for one worker start together, so that an unreachable worker costs one timeout.
 */
export function hostQueries(inventory: ClusterInventory, timeout: Duration): HostQuery {
    const slots = Math.max(MIN_WORKERS, Math.ceil(inventoryHosts(inventory, "worker").length / MAX_ROUNDS));
    const limit = staggered(slots, timeout.times(0.5));
    const waiting = new Map<string, (() => Promise<void>)[]>();
    return ({ name, role }, query) => {
        if (role !== "worker") return tryQuery(query, timeout);
        return new Promise((resolve, reject) => {
            const queries = waiting.get(name) ?? [];
            queries.push(() => tryQuery(query, timeout).then(resolve, reject));
            if (waiting.has(name)) return;
            waiting.set(name, queries);
            void limit(() => {
                waiting.delete(name);
                return Promise.all(queries.map((start) => start()));
            });
        });
    };
}
