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
export type Trial =
    { readonly entry: EntryPoint; readonly path: string; readonly status: number } | { readonly why: string };

/** A steady route returns the same status this many times in a row, each within the timeout. In milliseconds. */
const STEADY = { responses: 5, pause: 150, timeout: 3000 };
/** Too much to download every second. */
const MAX_BYTES = 2 ** 20;
/** A host name that no DNS zone has (RFC 6761), so no route matches it by accident. */
const UNKNOWN_HOST = "nobody.quorate.invalid";

/** Tries routes with real requests, and remembers how each entry point responds to an unknown host name. */
export class RouteTrials {
    private readonly callers = new Map<string, Caller>();
    private readonly unknowns = new Map<string, Promise<Exchange[]>>();

    /** Tries the next path only at the entry points that answer for this one, but not as the application would. */
    async try(route: Candidate, paths: AsyncIterable<string>): Promise<Trial> {
        let why = "its route covers neither / nor the path of its readiness probe";
        let { entries } = route;
        for await (const path of paths) {
            const candidate = { ...route, path };
            const attempts = entries.map((entry) => ({ entry, result: this.firstResponse(candidate, entry) }));
            const reasons: string[] = [];
            for (const { entry, result } of attempts) {
                const first = await result;
                if (typeof first === "number") return this.steady(candidate, entry, first);
                reasons.push(first);
            }
            why = reasons.find((each) => /^HTTP 5/.test(each)) ?? reasons[0] ?? "no known entry point";
            entries = entries.filter((_, index) => /^HTTP [234]/.test(reasons[index] ?? ""));
            if (entries.length === 0) break;
        }
        return { why };
    }

    /** The application's status, or why the response is not one. */
    private async firstResponse(candidate: Candidate, entry: EntryPoint): Promise<number | string> {
        const unknowns = candidate.hostHeader === undefined ? [] : await this.unknownHost(entry, "/");
        const [unknown] = unknowns;
        // A thousand routes behind a closed port must not each wait for it.
        if (unknown?.error && ["refused", "timeout", "unreachable"].includes(unknown.error))
            return `${entry.addresses[0]} port ${entry.port}: ${unknown.error}`;
        const response = await this.get(candidate, entry);
        const { status, error, headers } = response;
        if (status === null || error !== null || status < 200 || status >= 500) return outcomeOf(response);
        if (Number(headers["content-length"]) > MAX_BYTES) return "its response is too large";
        // A catch-all application must not get another one's path, but a controller may answer /healthz by itself.
        const hasCatchAll = unknown !== undefined && unknown.status !== 404;
        if (hasCatchAll && !differs(response, unknowns)) return "an unknown host name gets the same response";
        const others = unknown && !hasCatchAll && status < 300 ? await this.unknownHost(entry, candidate.path) : [];
        // An ingress controller sends a redirect, 401 or 403 by itself, also while the application is down.
        const isOwn = status < 300 && differs(response, others);
        return isOwn ? status : `HTTP ${status}, which may not come from the application`;
    }

    /** Two responses, because a catch-all route's body may change each time. */
    private unknownHost(entry: EntryPoint, path: string): Promise<Exchange[]> {
        return this.unknowns.getOrInsertComputed(keyOf(entry) + path, () =>
            Promise.all([1, 2].map(() => this.get({ hostHeader: UNKNOWN_HOST, path }, entry))),
        );
    }

    private async steady(candidate: Candidate, entry: EntryPoint, status: number): Promise<Trial> {
        for (let count = 1; count < STEADY.responses; count++) {
            await setTimeout(STEADY.pause);
            const next = await this.get(candidate, entry);
            if (next.error !== null || next.status !== status)
                return { why: `HTTP ${status}, then ${outcomeOf(next)}` };
        }
        return { entry, path: candidate.path, status };
    }

    private get({ hostHeader, path }: Pick<Candidate, "hostHeader" | "path">, entry: EntryPoint): Promise<Exchange> {
        const request = routeEndpoint({ ...entry, hostHeader: hostHeader ?? entry.hostHeader, path });
        const caller = this.callers.getOrInsertComputed(keyOf(entry), () => failoverCaller(entry.addresses, unwatched));
        return caller.call({ ...request, method: "GET" }, 0, STEADY.timeout);
    }
}

function keyOf({ secure, addresses, port }: EntryPoint): string {
    return `${secure} ${addresses.join()} ${port}`;
}

function outcomeOf({ status, error }: Exchange): string {
    return error ?? `HTTP ${status}`;
}

/** Whether a response differs from those for an unknown host name, in something that those have in common. */
function differs(response: Exchange, [first, second]: readonly Exchange[]): boolean {
    if (first === undefined || second === undefined) return true;
    const traits = ({ status, headers, body }: Exchange) => [status, Object.keys(headers).sort().join(), body];
    const [own, one, other] = [traits(response), traits(first), traits(second)];
    return own.some((trait, index) => one[index] === other[index] && trait !== one[index]);
}
