import pLimit from "p-limit";
import { errorLine } from "./errorLine";

/** Concurrent queries of one kind, so that hundreds of hosts overload neither the API server nor this machine. */
const PARALLEL = 20;

interface Answers<T> {
    readonly answers: Readonly<Record<string, T>>;
    /** The hosts whose query failed, with the reason. */
    readonly failed: Readonly<Record<string, string>>;
}

/** Queries these hosts concurrently. */
export async function queryEach<T>(hosts: readonly string[], query: (host: string) => Promise<T>): Promise<Answers<T>> {
    const limit = pLimit(PARALLEL);
    const answers: Record<string, T> = {};
    const failed: Record<string, string> = {};
    const queries = hosts.map((name) =>
        limit(async () => {
            try {
                answers[name] = await query(name);
            } catch (error) {
                failed[name] = errorLine(error);
            }
        }),
    );
    await Promise.all(queries);
    return { answers, failed };
}
