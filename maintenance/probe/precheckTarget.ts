import { ConfigError } from "../../model/configError";
import { openCaller } from "./caller";
import { preciseNow } from "./preciseClock";
import type { Sample } from "./sample";
import { SUCCESS } from "./servedStatuses";
import { unwatched } from "./stallWatch";
import type { HttpTarget } from "./target";
import { toSample } from "./toSample";

/** So many answers must agree, each over a connection of its own: one server among several may be the odd one. */
export const LOOKS = 5;

/**
 * Asks a target a few times before the run. Nothing to say when an answer counts as served.
 * @returns a warning when it fails, which may be what is to be measured
 * @throws ConfigError when it only gives answers that ask for another question (3xx, 4xx): a run could but fail
 */
export async function precheckTarget(target: HttpTarget, patience: number): Promise<string | undefined> {
    const caller = openCaller(target, target.question.secure, unwatched);
    for (let looks = 1; ; looks++) {
        const request = { channel: 0, planned: preciseNow(), patience };
        const sample = toSample(target, request, await caller.call({ method: "GET", ...target.question }, 0, patience));
        if (sample.ok) return undefined;
        // An application that HTTP/1.1 reaches has the right URL.
        if (sample.status === null || sample.status >= 500 || target.protocol === "HTTP/2") {
            return `${target.name} fails before the measurement starts: ${words(sample)}`;
        }
        if (looks === LOOKS) throw refusal(target, sample);
    }
}

function refusal({ question, protocol, served = SUCCESS }: HttpTarget, sample: Sample): ConfigError {
    const to = question.method === undefined ? "" : ` to ${question.method}`;
    const expected =
        protocol === "WebSocket"
            ? "does not open a WebSocket; use a URL at which the application accepts one"
            : `does not count as success; expected ${served.text}: use a URL that the application serves, or list ` +
              "the expected statuses with --expect-status (during a run: --probe-expect-status)";
    const message = `${question.host} responds${to} with ${words(sample)}, which ${expected}`;
    return new ConfigError("command line", [{ path: "--ingress-url", message }]);
}

function words({ status, error, detail }: Sample): string {
    return `${error === "status" ? `HTTP ${status}` : error}${detail === "" ? "" : ` (${detail})`}`;
}
