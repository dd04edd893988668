/**
 * A memoized `Map.groupBy`: each list is grouped only once. Facts never change, and a plan evaluates the same ones for each
 * of hundreds of hosts.
 */
export function groupedOnce<K, V>(keyOf: (value: V) => K): (values: readonly V[]) => ReadonlyMap<K, readonly V[]> {
    const known = new WeakMap<readonly V[], ReadonlyMap<K, readonly V[]>>();
    return (values) => known.getOrInsertComputed(values, () => Map.groupBy(values, keyOf));
}
