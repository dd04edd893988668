import { once } from "node:events";
import { awaitDatabase, databaseAccess } from "../../../lab/stateful/database";
import { lostRows, resetTable, writeRows } from "../../../lab/stateful/writer";

// Runs in the lab's network namespace: writes rows until SIGTERM, and then prints how many of them the database has lost.

async function main(): Promise<void> {
    const access = await databaseAccess();
    await resetTable(access);
    const stop = new AbortController();
    void once(process, "SIGTERM").then(() => stop.abort());
    console.log("writing");
    const writes = await writeRows(access, stop.signal);
    await awaitDatabase();
    console.log(`${writes.acknowledged.length} acknowledged, ${await lostRows(access, writes)} lost`);
}

void main();
