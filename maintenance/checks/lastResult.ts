/**
 * Memoizes the last call of a pure function, by the identity of its arguments. Facts never change, and a plan evaluates
 * the same ones for each of hundreds of hosts.
 */
export function lastResult<Args extends readonly unknown[], Result>(
    compute: (...given: Args) => Result,
): (...given: Args) => Result {
    let last: { readonly given: Args; readonly result: Result } | undefined;
    return (...given) => {
        if (last?.given.every((one, index) => one === given[index]) !== true)
            last = { given, result: compute(...given) };
        return last.result;
    };
}
