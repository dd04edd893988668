/**
 * Creates a resource without stack traces. Pulumi's SDK formats one for each property, with source maps, which takes almost half of
 * the program's time in a large cluster. The resource's source position is still recorded.
 */
export function withoutStackTrace<A extends unknown[], R>(Resource: new (...args: A) => R, ...args: A): R {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    try {
        return new Resource(...args);
    } finally {
        Error.stackTraceLimit = stackTraceLimit;
    }
}
