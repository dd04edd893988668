/**
 * The same pure function, which does its work anew only for other arguments than last time: facts never change, and a plan judges
 * the same ones for each of hundreds of hosts.
 */
export function lastResult<Given extends readonly unknown[], Result>(
    compute: (...given: Given) => Result,
): (...given: Given) => Result {
    let last: { readonly given: Given; readonly result: Result } | undefined;
    return (...given) => {
        if (last?.given.every((one, index) => one === given[index]) !== true)
            last = { given, result: compute(...given) };
        return last.result;
    };
}
