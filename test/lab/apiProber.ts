import { setTimeout as pause } from "node:timers/promises";
import { apiRequests, type Outcome } from "./apiRequests";
import { PROBED_OBJECT } from "./probedObject";

/**
 * A process in the lab's network that reads and writes through the API endpoint. It sends a request every 100 ms (open
 * loop, with jitter), each on a new connection, and prints one JSON line for each: `{ start, end, kind, ok, detail }`,
 * with times in ms since 1970. Usage: `apiProber KUBECONFIG SECONDS`
 */
const INTERVAL_MS = 100;
const TIMEOUT_MS = 5_000;
const OBJECT = `/api/v1/namespaces/default/configmaps/${PROBED_OBJECT}`;

const [, , kubeconfigFile = "", seconds = "10"] = process.argv;
const send = apiRequests(kubeconfigFile, { agent: false, timeout: TIMEOUT_MS });

async function sample(kind: string, request: () => Promise<Outcome>): Promise<void> {
    const start = Date.now();
    const outcome = await request();
    process.stdout.write(`${JSON.stringify({ start, end: Date.now(), kind, ...outcome })}\n`);
}

async function main(): Promise<void> {
    const end = Date.now() + Number(seconds) * 1000;
    const open: Promise<void>[] = [];
    for (let count = 0; Date.now() < end; count += 1) {
        open.push(
            count % 2 === 0
                ? sample("read", () => send("GET", OBJECT))
                : sample("write", () => send("PATCH", OBJECT, { data: { count: String(count) } })),
        );
        await pause(INTERVAL_MS * (0.6 + Math.random() * 0.8));
    }
    await Promise.all(open);
}

void main();
