import { existsSync, writeFileSync } from "node:fs";
import { Agent } from "node:https";
import { setTimeout as pause } from "node:timers/promises";
import { apiRequests } from "./apiRequests";

/**
 * Writes through the endpoint, run as a process in the lab's network: twenty writers, each to a ConfigMap of its own over a kept
 * connection, a hundred writes a second together at most, so that they leave the machine to what is tested. Makes FILE.begun when
 * all write, and ends when FILE is not there. Prints how often each answer came, as JSON.
 *
 * Usage: apiWriter KUBECONFIG NAMESPACE FILE
 */
const WRITERS = 20;
const MEAN_PAUSE_MS = 200;
/** Of each writer: a quarter of an hour. */
const MOST_WRITES = 4_500;

const [, , kubeconfigFile = "", namespace = "", going = ""] = process.argv;
const ask = apiRequests(kubeconfigFile, { agent: new Agent({ keepAlive: true }), timeout: 30_000 });
const maps = `/api/v1/namespaces/${namespace}/configmaps`;
const answers: Record<string, number> = {};

async function write(name: string): Promise<void> {
    for (let count = 0; count < MOST_WRITES && existsSync(going); count++) {
        const { detail } = await ask("PATCH", `${maps}/${name}`, { data: { count: String(count) } });
        answers[detail] = (answers[detail] ?? 0) + 1;
        await pause(2 * MEAN_PAUSE_MS * Math.random());
    }
}

async function main(): Promise<void> {
    const names = Array.from({ length: WRITERS }, (_, index) => `written-${index}`);
    await Promise.all(names.map((name) => ask("POST", maps, { metadata: { name } })));
    writeFileSync(`${going}.begun`, "");
    await Promise.all(names.map(write));
    process.stdout.write(JSON.stringify(answers));
}

void main();
