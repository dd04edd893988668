import type { Agent as PlainAgent } from "node:http";
import { Agent } from "node:https";
import { createSecureContext } from "node:tls";
import { isDeepStrictEqual } from "node:util";
import type { RequestContext } from "@kubernetes/client-node";
import { Duration } from "../../../model/duration";

/**
 * Questions that follow on each other share connections: a handshake costs more than most answers. Between two looks nothing stays
 * open, because the address may have moved, or its server may be gone without a word.
 */
const IDLE = Duration.milliseconds(200);

/** What a request meets on a connection that the other side has closed. */
const CLOSED: readonly unknown[] = ["ECONNRESET", "EPIPE"];

/** What one request may go over. */
export interface Connection {
    /** Has the request use a kept connection where it only asks; whatever changes something has a new one, and is never sent again. */
    take(context: RequestContext): void;
    /**
     * Whether the request failed because the server had closed a kept connection just then, which says nothing about the server
     * (nodejs.org/api/http.html, `request.reusedSocket`).
     */
    wasClosed(error: unknown): boolean;
}

/** Keeps connections with the same credentials for a moment after their answer. */
export class KeptConnections {
    private kept: Agent | undefined;
    private made: object | undefined;

    forRequest(): Connection {
        let isKept = false;
        return {
            take: (context) => {
                const agent = onlyAsks(context) ? this.instead(context.getAgent()) : undefined;
                isKept = agent !== undefined;
                if (agent !== undefined) context.setAgent(agent);
            },
            wasClosed: (error) => isKept && CLOSED.includes((error as NodeJS.ErrnoException).code),
        };
    }

    /** The agent to use in place of the one that the client creates for each request. */
    private instead(agent: PlainAgent | undefined): Agent | undefined {
        if (agent?.constructor !== Agent) return undefined;
        const { options } = agent as Agent;
        if (this.kept === undefined || !isDeepStrictEqual(this.made, options)) {
            this.made = options;
            // Read once, and not again for each connection; nor are connections told apart by them for each request.
            const { ca, cert, key, pfx, ...others } = options;
            const secureContext = createSecureContext({ ...others, ca, cert, key, pfx });
            this.kept = new Agent({ ...others, secureContext, keepAlive: true, timeout: IDLE.milliseconds });
        }
        return this.kept;
    }
}

function onlyAsks(context: RequestContext): boolean {
    return context.getHttpMethod().toString() === "GET" || /[?&]dryRun=All(&|$)/.test(context.getUrl());
}
