import type { Duration } from "../../model/duration";
import { errorLine } from "../base/errorLine";

/** The result of a query: its value, or the error. In a troubled cluster, many queries fail. */
export type Answer<T> =
    { readonly answered: true; readonly value: T } | { readonly answered: false; readonly why: string };

/** A successful result. */
export function answered<T>(value: T): Answer<T> {
    return { answered: true, value };
}

/** A failed result. */
export function unanswered<T>(why: string): Answer<T> {
    return { answered: false, why };
}

/** The value, or undefined if the query failed. */
export function valueOf<T>(answer: Answer<T> | undefined): T | undefined {
    return answer?.answered ? answer.value : undefined;
}

/** Runs a query and never throws. It gives up after `timeout`, whatever the port's own timeout is. */
export async function ask<T>(query: () => Promise<T>, timeout: Duration): Promise<Answer<T>> {
    let timer: NodeJS.Timeout | undefined;
    const timedOut = new Promise<Answer<T>>((resolve) => {
        timer = setTimeout(() => resolve(unanswered(`no response within ${timeout}`)), timeout.milliseconds);
    });
    const result = query().then(answered, (error: unknown) => unanswered<T>(errorLine(error)));
    try {
        return await Promise.race([result, timedOut]);
    } finally {
        clearTimeout(timer);
    }
}
