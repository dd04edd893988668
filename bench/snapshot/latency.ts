import { setTimeout as pause } from "node:timers/promises";
import type { EtcdClient } from "./etcdClient";

/** Milliseconds that requests have taken. */
export interface Latencies {
    readonly reads: readonly number[];
    readonly writes: readonly number[];
}

const PAUSE_MS = 5;
const KEY = "/registry/configmaps/bench/small";
const SMALL = Buffer.alloc(500, "x");

/** Alternately reads and writes a small object until the work has finished. */
export async function latenciesDuring(etcd: EtcdClient, work: Promise<unknown>): Promise<Latencies> {
    const [reads, writes]: [number[], number[]] = [[], []];
    let isOver = false;
    const end = () => void (isOver = true);
    work.then(end, end);
    while (!isOver) {
        writes.push(await timed(() => etcd.put(KEY, SMALL)));
        reads.push(await timed(() => etcd.get(KEY)));
        await pause(PAUSE_MS);
    }
    await work;
    return { reads, writes };
}

/** Milliseconds that something takes. */
export async function timed(work: () => Promise<unknown>): Promise<number> {
    const begun = performance.now();
    await work();
    return performance.now() - begun;
}

/** A percentile by nearest rank. @param share from 0 to 1 @throws RangeError without values */
export function percentile(values: readonly number[], share: number): number {
    const sorted = [...values].sort((left, right) => left - right);
    const value = sorted[Math.max(Math.ceil(share * sorted.length) - 1, 0)];
    if (value === undefined) throw new RangeError("percentile of no values; expected at least one");
    return value;
}
