import type { Duration } from "../../../model/duration";
import { errorLine } from "../../base/errors";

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
    let timer: NodeJS.Timeout | undefined;
    const timedOut = new Promise<QueryResult<T>>((resolve) => {
        timer = setTimeout(() => resolve(queryFailed(`no response within ${timeout}`)), timeout.milliseconds);
    });
    const result = query().then(querySucceeded, (error: unknown) => queryFailed<T>(errorLine(error)));
    try {
        return await Promise.race([result, timedOut]);
    } finally {
        clearTimeout(timer);
    }
}
