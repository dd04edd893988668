/**
 * The minimum number of pods that must be recreated to reboot these nodes one at a time. Each pod leaves its node once.
 * The first node's pods must move twice, so the best order starts with the emptiest node. A single node's pods just
 * come back to it.
 * @param podsByNode the pods on each node that may run them, including 0
 */
export function leastCreations(podsByNode: readonly number[]): number {
    const pods = podsByNode.reduce((sum, count) => sum + count, 0);
    return podsByNode.length < 2 ? pods : pods + Math.min(...podsByNode);
}

/** The pods created beyond that minimum, each of which moved again needlessly. */
export function movedTwice(created: number, podsByNode: readonly number[]): number {
    return Math.max(0, created - leastCreations(podsByNode));
}
