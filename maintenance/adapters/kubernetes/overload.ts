import { setTimeout } from "node:timers/promises";
import type { Duration } from "../../../model/duration";
import { errorLine } from "../../base/errors";
import { OVERLOAD, type Overload } from "../../ports/faults";
import { ApiError } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { readBody } from "./client/apiRequests";

/** The server scans every pod, and returns none, so the load is on its CPU, and neither on its memory nor on the network. */
const SCAN = { path: "/api/v1/pods", query: { labelSelector: "quorate.dev/drill=overload" } };
/** Unauthorized and Forbidden, which no retry changes. */
const DENIED = [401, 403];

/** Lists pods within the bounds of {@link OVERLOAD}, until `lifetime` has passed or the returned function is called. */
export function startOverload(api: ApiCaller, lifetime: Duration): () => Promise<Overload> {
    const result = { sent: 0, served: 0, lastError: undefined as string | undefined };
    let end = performance.now() + lifetime.milliseconds;
    const send = async (): Promise<void> => {
        result.sent++;
        try {
            await readBody(api, SCAN);
            result.served++;
        } catch (error) {
            result.lastError = errorLine(error);
            if (error instanceof ApiError && DENIED.includes(error.code)) end = 0;
        }
    };
    const clients = Array.from({ length: OVERLOAD.clients }, async () => {
        while (performance.now() < end)
            await Promise.all([setTimeout((1000 * OVERLOAD.clients) / OVERLOAD.perSecond), send()]);
    });
    return async () => {
        end = 0;
        await Promise.all(clients);
        return result;
    };
}
