import type { Agent } from "node:http";
import type { Socket } from "node:net";
import { type HttpRequest, exchange, type Exchange } from "./httpExchange";
import { type Moment, stalledBetween } from "./stallWatch";

/** Below the idle timeouts of HAProxy (10 s), Node.js and Apache (5 s): reaching one says nothing about availability. */
const MAX_IDLE_MS = 4000;

interface IdleConnection {
    readonly agent: Agent;
    readonly socket: Socket;
    readonly since: number;
}

/**
 * A keep-alive client like Python's http.client: it reconnects after `Connection: close` or a failure, but does not watch an
 * idle connection. If the server closes that, the next request fails, where Node's agent would silently reconnect.
 */
export class NaiveClient {
    private idle: IdleConnection | undefined;

    constructor(
        private readonly newAgent: () => Agent,
        private readonly moment: () => Moment,
    ) {}

    /** Sends once, on a new connection if the previous request is still in flight. @param timeout milliseconds */
    async send(request: HttpRequest, timeout: number): Promise<Exchange> {
        const now = this.moment();
        if (this.idle !== undefined && now.at - this.idle.since > MAX_IDLE_MS) this.close();
        if (this.idle?.socket.writable === false) {
            this.close();
            return brokenPipe(now);
        }
        const agent = this.idle?.agent ?? this.newAgent();
        this.idle = undefined;
        const result = await exchange(request, agent, timeout, this.moment);
        this.keep(agent, result);
        return result;
    }

    /** Closes the idle connection. */
    close(): void {
        this.idle?.agent.destroy();
        this.idle = undefined;
    }

    /** The agent has a free socket only after a complete response that allowed keep-alive. */
    private keep(agent: Agent, { start, end }: Exchange): void {
        const [socket] = Object.values(agent.freeSockets).flat();
        if (socket === undefined || this.idle !== undefined) agent.destroy();
        else this.idle = { agent, socket, since: end.at - stalledBetween(start, end) };
    }
}

function brokenPipe(now: Moment): Exchange {
    const noResponse = { status: null, answered: false, headers: {}, body: "" };
    const detail = "the server closed the idle keep-alive connection";
    return { ...noResponse, start: now, end: now, error: "reset", detail, reused: true };
}
