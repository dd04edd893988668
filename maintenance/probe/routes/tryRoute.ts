import { setTimeout } from "node:timers/promises";
import { type Exchange, failoverCaller, type Caller } from "../httpExchange";
import { unwatched } from "../stallWatch";
import type { EntryPoint } from "./entryPoints";
import { type RouteAddress, routeEndpoint } from "./routeChoice";

/** A route, and the entry points that may serve it. */
export interface Candidate extends Pick<RouteAddress, "hostHeader" | "path"> {
    /** As `namespace/name`. */
    readonly service: string;
    readonly entries: readonly EntryPoint[];
}

/** Where a route responds steadily, or why it is not measured. */
export type Trial = { readonly entry: EntryPoint; readonly status: number } | { readonly why: string };

/** A steady route returns the same status this many times in a row, each within the timeout. In milliseconds. */
const STEADY = { responses: 5, pause: 150, timeout: 3000 };
/** Too much to download every second. */
const MAX_BYTES = 2 ** 20;
/** A host name that no DNS zone has (RFC 6761), so no route matches it by accident. */
const UNKNOWN_HOST = "nobody.quorate.invalid";
/** Statuses that say that the request was wrong or too frequent, and nothing about the application. */
const USELESS = [400, 408, 421, 429];

/** Tries routes with real requests, and remembers how each entry point responds to an unknown host name. */
export class RouteTrials {
    private readonly callers = new Map<string, { readonly caller: Caller; unknown?: Promise<Exchange> }>();

    /** @param hasCatchAll whether a route without a host name exists, which also serves unknown names */
    constructor(private readonly hasCatchAll: boolean) {}

    /** Never throws. */
    async try(candidate: Candidate): Promise<Trial> {
        const attempts = candidate.entries.map((entry) => ({ entry, result: this.firstResponse(candidate, entry) }));
        const reasons: string[] = [];
        for (const { entry, result } of attempts) {
            const first = await result;
            if (typeof first === "number") return this.steady(candidate, entry, first);
            reasons.push(first);
        }
        return { why: reasons.find((why) => /^HTTP 5/.test(why)) ?? reasons[0] ?? "no known entry point" };
    }

    /** The application's status, or why the response is not one. */
    private async firstResponse(candidate: Candidate, entry: EntryPoint): Promise<number | string> {
        const { hostHeader } = candidate;
        const state = this.stateOf(entry);
        const unknown =
            hostHeader === undefined
                ? undefined
                : await (state.unknown ??= this.get({ hostHeader: UNKNOWN_HOST, path: "/" }, entry));
        // A thousand routes behind a closed port must not each wait for it.
        if (unknown?.error && ["refused", "timeout", "unreachable"].includes(unknown.error))
            return `${entry.addresses[0]} port ${entry.port}: ${unknown.error}`;
        const response = await this.get(candidate, entry);
        const { status, error, headers, body } = response;
        if (status === null || error !== null || status < 200 || status >= 500 || USELESS.includes(status))
            return outcomeOf(response);
        if (Number(headers["content-length"]) > MAX_BYTES) return "its response is too large";
        if (!entry.secure && isRedirectToTls(response, candidate)) return "only a redirect to HTTPS";
        const isOwn =
            status === 404
                ? unknown?.status === 404 && body !== unknown.body
                : status !== unknown?.status || this.hasCatchAll;
        return isOwn ? status : `HTTP ${status}, which may not come from the application`;
    }

    private async steady(candidate: Candidate, entry: EntryPoint, status: number): Promise<Trial> {
        for (let count = 1; count < STEADY.responses; count++) {
            await setTimeout(STEADY.pause);
            const next = await this.get(candidate, entry);
            if (next.error !== null || next.status !== status)
                return { why: `HTTP ${status}, then ${outcomeOf(next)}` };
        }
        return { entry, status };
    }

    private get({ hostHeader, path }: Pick<Candidate, "hostHeader" | "path">, entry: EntryPoint): Promise<Exchange> {
        const request = { ...routeEndpoint({ ...entry, hostHeader, path }), method: "GET" } as const;
        return this.stateOf(entry).caller.call(request, 0, STEADY.timeout);
    }

    private stateOf({ secure, addresses, port }: EntryPoint) {
        const key = `${secure} ${addresses.join()} ${port}`;
        const state = this.callers.get(key) ?? { caller: failoverCaller(addresses, unwatched) };
        this.callers.set(key, state);
        return state;
    }
}

function outcomeOf({ status, error }: Exchange): string {
    return error ?? `HTTP ${status}`;
}

/** An ingress controller sends this redirect by itself, also while the application is down. */
function isRedirectToTls({ headers: { location = "" } }: Exchange, { hostHeader, path }: Candidate): boolean {
    if (!URL.canParse(location)) return false;
    const { protocol, hostname, pathname } = new URL(location);
    return protocol === "https:" && hostname === (hostHeader ?? hostname) && pathname === path;
}
