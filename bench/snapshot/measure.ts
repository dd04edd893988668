import { setTimeout as pause } from "node:timers/promises";
import type { BenchMember } from "./benchMember";
import { latenciesDuring, timed, type Latencies } from "./latency";

/** What is measured, in the order of the report. */
export const SAVES = { alone: "etcdctl snapshot save", ours: "verified and encrypted" } as const;
export const RESTORES = { alone: "etcdutl snapshot restore", ours: "out of the encrypted file" } as const;

/** Milliseconds of each round. */
interface Pair {
    readonly alone: number[];
    readonly ours: number[];
}

/** Everything about one size of the database. */
export interface SizeMeasurement {
    readonly mebibytes: number;
    readonly save: Pair;
    readonly restore: Pair;
    /** The latencies of small requests without a snapshot, and during each kind of snapshot. */
    readonly latencies: Readonly<Record<"without" | "alone" | "ours", Latencies>>;
}

/** How long requests are measured without a snapshot, in each round. */
const STILL_MS = 5000;

/** Alternates both methods, so that other load on the machine affects both. */
export async function measure(member: BenchMember, mebibytes: number, rounds: number): Promise<SizeMeasurement> {
    await member.fill(mebibytes * 2 ** 20);
    const save: Pair = { alone: [], ours: [] };
    const seen: Record<"without" | "alone" | "ours", Latencies[]> = { without: [], alone: [], ours: [] };
    const saving = { alone: () => member.saveAlone(), ours: () => member.saveVerifiedAndEncrypted() };
    for (let round = 0; round < rounds; round++) {
        seen.without.push(await latenciesDuring(member.etcd, pause(STILL_MS)));
        for (const way of inTurn(round)) {
            const work = timed(saving[way]);
            seen[way].push(await latenciesDuring(member.etcd, work));
            save[way].push(await work);
        }
    }
    const restore = await measureRestores(member, rounds);
    const latencies = { without: joined(seen.without), alone: joined(seen.alone), ours: joined(seen.ours) };
    return { mebibytes, save, restore, latencies };
}

async function measureRestores(member: BenchMember, rounds: number): Promise<Pair> {
    const restore: Pair = { alone: [], ours: [] };
    const name = await member.prepareRestores();
    const restoring = { alone: () => member.restoreAlone(), ours: () => member.restoreEncrypted(name) };
    for (let round = 0; round < rounds; round++)
        for (const way of inTurn(round)) restore[way].push(await timed(restoring[way]));
    member.forgetRestores();
    return restore;
}

/** The method that ran first in one round runs second in the next. */
function inTurn(round: number): readonly ("alone" | "ours")[] {
    return round % 2 === 0 ? ["alone", "ours"] : ["ours", "alone"];
}

function joined(rounds: readonly Latencies[]): Latencies {
    return { reads: rounds.flatMap(({ reads }) => reads), writes: rounds.flatMap(({ writes }) => writes) };
}
