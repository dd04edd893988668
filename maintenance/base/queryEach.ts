import pLimit from "p-limit";
import { errorLine } from "./errors";

/** Concurrent queries of one kind, so that hundreds of hosts overload neither the API server nor this machine. */
const PARALLEL = 20;

interface Answers<T> {
    readonly answers: Readonly<Record<string, T>>;
    /** The hosts whose query failed, with the reason. */
    readonly failed: Readonly<Record<string, string>>;
}

/** Queries these hosts concurrently. */
export async function queryEach<T>(hosts: readonly string[], query: (host: string) => Promise<T>): Promise<Answers<T>> {
    const answers: Record<string, T> = {};
    const failed: Record<string, string> = {};
    await pLimit(PARALLEL).map(hosts, async (name) => {
        try {
            answers[name] = await query(name);
        } catch (error) {
            failed[name] = errorLine(error);
        }
    });
    return { answers, failed };
}
