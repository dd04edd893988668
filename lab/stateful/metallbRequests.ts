import { Agent, get } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { metallbAddresses } from "./objects";

const INTERVAL_MS = 100;
const TIMEOUT_MS = 5_000;

/** Requests to the web application at its MetalLB address. */
export interface MetallbRequests {
    readonly sent: number;
    readonly failed: number;
    readonly failures: readonly MetallbFailure[];
}

/** A failed request. */
export interface MetallbFailure {
    /** When it was sent, in the format of a run's events. */
    readonly time: string;
    /** The first request of a keep-alive connection counts as `new`. */
    readonly connection: "new" | "keep-alive";
    readonly error: string;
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
    const requests: Promise<MetallbFailure | undefined>[] = [];
    while (!stop.aborted) {
        requests.push(send(url, requests.length % 2 === 0 && keepAlive));
        await pause(INTERVAL_MS);
    }
    const results = await Promise.all(requests);
    keepAlive.destroy();
    const failures = results.filter((failure) => failure !== undefined);
    return { sent: results.length, failed: failures.length, failures };
}

function send(url: string, agent: Agent | false): Promise<MetallbFailure | undefined> {
    const time = new Date().toISOString();
    return new Promise((resolve) => {
        const fail = (error: string): void =>
            resolve({ time, connection: request.reusedSocket ? "keep-alive" : "new", error });
        const request = get(url, { agent, signal: AbortSignal.timeout(TIMEOUT_MS) }, (response) => {
            response.resume().on("close", () => {
                if (response.complete && response.statusCode === 200) resolve(undefined);
                else fail(response.complete ? `HTTP ${response.statusCode}` : "truncated response");
            });
        }).on("error", ({ name, message }) => fail(name === "AbortError" ? "timeout" : message));
    });
}
