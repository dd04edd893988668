import type { Duration } from "../../../model/duration";
import { type ClusterInventory, type InventoryHost, inventoryHosts } from "../../../model/inventory";
import { errorLine } from "../../base/errors";
import { staggered } from "../../base/staggered";

/** The result of a query: its value, or the error. In a troubled cluster, many queries fail. */
export type QueryResult<T> =
    { readonly answered: true; readonly value: T } | { readonly answered: false; readonly why: string };

/** A successful result. */
export function querySucceeded<T>(value: T): QueryResult<T> {
    return { answered: true, value };
}

/** A failed result. */
export function queryFailed<T>(why: string): QueryResult<T> {
    return { answered: false, why };
}

/** The value, or undefined if the query failed. */
export function valueOf<T>(answer: QueryResult<T> | undefined): T | undefined {
    return answer?.answered ? answer.value : undefined;
}

/** Runs a query and never throws. It gives up after `timeout`, whatever the port's own timeout is. */
export async function tryQuery<T>(query: () => Promise<T>, timeout: Duration): Promise<QueryResult<T>> {
    const { promise: timedOut, resolve } = Promise.withResolvers<QueryResult<T>>();
    const timer = setTimeout(() => resolve(queryFailed(`no response within ${timeout}`)), timeout.milliseconds);
    const result = query().then(querySucceeded, (error: unknown) => queryFailed<T>(errorLine(error)));
    return Promise.race([result, timedOut]).finally(() => clearTimeout(timer));
}

/** Queries one host. The timeout starts when the query does. */
type HostQuery = <T>(host: InventoryHost, query: () => Promise<T>) => Promise<QueryResult<T>>;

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
