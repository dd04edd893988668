import { existsSync, writeFileSync } from "node:fs";
import { Agent } from "node:https";
import { setTimeout as pause } from "node:timers/promises";
import { apiRequests } from "./apiRequests";

/**
 * A process in the lab's network that writes through the API endpoint. Twenty writers each update one ConfigMap over a
 * keep-alive connection, at most 100 writes a second in total, to leave CPU for the cluster. It creates FILE.begun once
 * all are writing, exits when FILE is deleted, and prints the count of each response as JSON. Usage: `apiWriter
 * KUBECONFIG NAMESPACE FILE`
 */
const WRITERS = 20;
const MEAN_PAUSE_MS = 200;
/** The limit for each writer: 15 minutes' worth. */
const MOST_WRITES = 4_500;

const [, , kubeconfigFile = "", namespace = "", flagFile = ""] = process.argv;
const send = apiRequests(kubeconfigFile, { agent: new Agent({ keepAlive: true }), timeout: 30_000 });
const maps = `/api/v1/namespaces/${namespace}/configmaps`;
const answers: Record<string, number> = {};

async function write(name: string): Promise<void> {
    for (let count = 0; count < MOST_WRITES && existsSync(flagFile); count++) {
        const { detail } = await send("PATCH", `${maps}/${name}`, { data: { count: String(count) } });
        answers[detail] = (answers[detail] ?? 0) + 1;
        await pause(2 * MEAN_PAUSE_MS * Math.random());
    }
}

async function main(): Promise<void> {
    const names = Array.from({ length: WRITERS }, (_, index) => `written-${index}`);
    await Promise.all(names.map((name) => send("POST", maps, { metadata: { name } })));
    writeFileSync(`${flagFile}.begun`, "");
    await Promise.all(names.map(write));
    process.stdout.write(JSON.stringify(answers));
}

void main();
