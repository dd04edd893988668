import { ConfigError } from "../../model/configError";
import { openCaller } from "./caller";
import { preciseNow } from "./preciseClock";
import type { Sample } from "./sample";
import { SUCCESS } from "./servedStatuses";
import { unwatched } from "./stallWatch";
import type { HttpTarget } from "./target";
import { toSample } from "./toSample";

/** This many responses must agree, each on a new connection, because one backend may differ from the others. */
export const ATTEMPTS = 5;

/**
 * Sends a few requests to a target before the run.
 * @returns a warning if the target is down, which may be what is to be measured; undefined on success
 * @throws ConfigError if it only responds with an unexpected 3xx or 4xx, since every request of a run would fail
 */
export async function precheckTarget(target: HttpTarget, timeoutMs: number): Promise<string | undefined> {
    const caller = openCaller(target, target.endpoint.secure, unwatched);
    for (let attempts = 1; ; attempts++) {
        const request = { channel: 0, planned: preciseNow(), timeoutMs };
        const sample = toSample(
            target,
            request,
            await caller.call({ method: "GET", ...target.endpoint }, 0, timeoutMs),
        );
        if (sample.ok) return undefined;
        // If HTTP/1.1 reached the application, the URL is right, so an HTTP/2 failure is only a warning.
        if (sample.status === null || sample.status >= 500 || target.protocol === "HTTP/2") {
            return `${target.name} fails before the measurement starts: ${outcomeText(sample)}`;
        }
        if (attempts === ATTEMPTS) throw refusal(target, sample);
    }
}

function refusal({ endpoint, protocol, served = SUCCESS }: HttpTarget, sample: Sample): ConfigError {
    const to = endpoint.method === undefined ? "" : ` to ${endpoint.method}`;
    const expected =
        protocol === "WebSocket"
            ? "does not open a WebSocket; use a URL at which the application accepts one"
            : `does not count as success; expected ${served.text}: use a URL that the application serves, or list ` +
              "the expected statuses with --expect-status (during a run: --probe-expect-status)";
    const message = `${endpoint.host} responds${to} with ${outcomeText(sample)}, which ${expected}`;
    return new ConfigError("command line", [{ path: "--ingress-url", message }]);
}

function outcomeText({ status, error, detail }: Sample): string {
    return `${error === "status" ? `HTTP ${status}` : error}${detail === "" ? "" : ` (${detail})`}`;
}
