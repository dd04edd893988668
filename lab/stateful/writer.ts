import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { PSQL_OPTIONS, query } from "./database";

const INTERVAL_MS = 200;
/** A connection through a host that has gone down is never closed, so the writer reconnects after this time. */
const TIMEOUT_MS = 5_000;

/** What the writer recorded. */
export interface Writes {
    /** The IDs of the rows whose commit the database acknowledged. */
    readonly acknowledged: readonly number[];
    /** Longest time without an acknowledgment, in seconds; includes the time before the first and after the last. */
    readonly longestPause: number;
}

/** Creates the writer's table, or empties it. */
export async function resetTable(access: NodeJS.ProcessEnv): Promise<void> {
    await query(access, "CREATE TABLE IF NOT EXISTS writes (id integer PRIMARY KEY); TRUNCATE writes");
}

/** Inserts up to five rows a second, one at a time, until stopped. Reconnects after any error, and never repeats an ID. */
export async function writeRows(access: NodeJS.ProcessEnv, stop: AbortSignal): Promise<Writes> {
    const acknowledged: number[] = [];
    let [id, longest, last] = [0, 0, performance.now()];
    const endPause = (): void => {
        longest = Math.max(longest, performance.now() - last);
        last = performance.now();
    };
    let connection = connect(access);
    while (!stop.aborted) {
        if (await connection.insert(++id)) {
            acknowledged.push(id);
            endPause();
        } else {
            connection.close();
            connection = connect(access);
        }
        await pause(INTERVAL_MS);
    }
    connection.close();
    endPause();
    return { acknowledged, longestPause: longest / 1000 };
}

/** How many acknowledged rows the database does not have. */
export async function lostRows(access: NodeJS.ProcessEnv, { acknowledged }: Writes): Promise<number> {
    const stored = new Set((await query(access, "SELECT id FROM writes")).map(Number));
    return acknowledged.filter((id) => !stored.has(id)).length;
}

interface Connection {
    /** @returns whether the commit was acknowledged */
    insert(id: number): Promise<boolean>;
    close(): void;
}

function connect(access: NodeJS.ProcessEnv): Connection {
    const psql = spawn("psql", PSQL_OPTIONS, { env: { ...process.env, ...access }, stdio: ["pipe", "pipe", "ignore"] });
    psql.stdin.on("error", () => undefined);
    const lines = createInterface(psql.stdout)[Symbol.asyncIterator]();
    const close = (): void => void psql.kill("SIGKILL");
    return {
        close,
        async insert(id) {
            const timeout = setTimeout(close, TIMEOUT_MS);
            psql.stdin.write(`INSERT INTO writes VALUES (${id}) RETURNING id;\n`);
            const line = await lines.next();
            clearTimeout(timeout);
            return line.value === String(id);
        },
    };
}
