import type { Agent as PlainAgent } from "node:http";
import { Agent } from "node:https";
import { createSecureContext } from "node:tls";
import { isDeepStrictEqual } from "node:util";
import type { RequestContext } from "@kubernetes/client-node";
import { Duration } from "../../../model/duration";

/**
 * Back-to-back requests share a connection, because a TLS handshake costs more than most requests. No connection stays
 * open between two polls, because the VIP may have moved, or the server may have died without closing it.
 */
const IDLE = Duration.milliseconds(200);

/** The errors of a request on a connection that the server has closed. */
const CLOSED: readonly unknown[] = ["ECONNRESET", "EPIPE"];

/** The connection handling of one request. */
export interface Connection {
    /**
     * Uses a keep-alive connection if the request is read-only. A write always gets a new connection, and is never
     * retried.
     */
    take(context: RequestContext): void;
    /**
     * Whether the request failed because the server had just closed a keep-alive connection, which says nothing about
     * the server's health (nodejs.org/api/http.html, `request.reusedSocket`).
     */
    wasClosed(error: unknown): boolean;
}

/** A pool of short-lived keep-alive connections with the same credentials. */
export class KeepAlivePool {
    private agent: Agent | undefined;
    private agentOptions: object | undefined;

    forRequest(): Connection {
        let isReused = false;
        return {
            take: (context) => {
                const agent = isReadOnly(context) ? this.sharedAgent(context.getAgent()) : undefined;
                isReused = agent !== undefined;
                if (agent !== undefined) context.setAgent(agent);
            },
            wasClosed: (error) => isReused && CLOSED.includes((error as NodeJS.ErrnoException).code),
        };
    }

    /** The agent to use in place of the one that the client creates for each request. */
    private sharedAgent(agent: PlainAgent | undefined): Agent | undefined {
        if (agent?.constructor !== Agent) return undefined;
        const { options } = agent as Agent;
        if (this.agent === undefined || !isDeepStrictEqual(this.agentOptions, options)) {
            this.agentOptions = options;
            // Parse the credentials once instead of for each connection. This also keeps them out of the agent's pool
            // key, which is built for each request.
            const { ca, cert, key, pfx, ...others } = options;
            const secureContext = createSecureContext({ ...others, ca, cert, key, pfx });
            this.agent = new Agent({ ...others, secureContext, keepAlive: true, timeout: IDLE.milliseconds });
        }
        return this.agent;
    }
}

function isReadOnly(context: RequestContext): boolean {
    return context.getHttpMethod().toString() === "GET" || /[?&]dryRun=All(&|$)/.test(context.getUrl());
}
