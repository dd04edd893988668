import { Agent, get } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { metallbAddresses } from "./objects";

const INTERVAL_MS = 100;
const TIMEOUT_MS = 5_000;

/** Requests to the web application at its MetalLB address. */
export interface MetallbRequests {
    readonly sent: number;
    readonly failed: number;
}

/**
 * Sends ten requests a second until stopped, half of them on keep-alive connections, without waiting for earlier responses.
 * No proxy is on this path, so nothing retries them.
 */
export async function probeMetallb(
    stop: AbortSignal,
    url = `http://${metallbAddresses.web}/hostname`,
): Promise<MetallbRequests> {
    const keepAlive = new Agent({ keepAlive: true });
    const requests: Promise<boolean>[] = [];
    while (!stop.aborted) {
        requests.push(succeeds(url, requests.length % 2 === 0 && keepAlive));
        await pause(INTERVAL_MS);
    }
    const results = await Promise.all(requests);
    keepAlive.destroy();
    return { sent: results.length, failed: results.filter((succeeded) => !succeeded).length };
}

function succeeds(url: string, agent: Agent | false): Promise<boolean> {
    return new Promise((resolve) => {
        get(url, { agent, signal: AbortSignal.timeout(TIMEOUT_MS) }, (response) => {
            response.resume().on("close", () => resolve(response.complete && response.statusCode === 200));
        }).on("error", () => resolve(false));
    });
}
