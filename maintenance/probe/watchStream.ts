import * as https from "node:https";
import type { ClientRequest } from "node:http";
import type { ApiSession } from "./apiSession";
import { preciseNow } from "./preciseClock";
import type { Pause } from "./reportShape";
import { attempt } from "../../model/attempt";

/** An event of a watch on existing ConfigMaps. */
interface WatchEvent {
    readonly type: string;
    readonly object?: {
        readonly metadata?: { readonly resourceVersion?: string };
        readonly data?: Readonly<Record<string, string>>;
    };
}

/** A watch that is reopened from its last resource version whenever it closes. */
export interface WatchStream {
    readonly opened: number;
    /** The periods between a close and the next successful open. */
    readonly gaps: readonly Pause[];
    close(): void;
}

/** What to watch, and the callback for its events. */
export interface WatchTarget {
    readonly session: ApiSession;
    /** Path with its query, without `resourceVersion`. */
    readonly path: string;
    /**
     * Called with an object's data after a change. `isInitial` marks the current state that a new watch starts with.
     */
    onData(data: Readonly<Record<string, string>>, isInitial: boolean): void;
}

/** Between attempts, in milliseconds. */
const RETRY_PAUSE = 200;
/** When to close an idle watch. As in client-go: an HTTP/2 ping after 30 s, and 15 s for its response (TRAPS 22). */
const IDLE_TIMEOUT_MS = 45_000;
/** When to abandon an attempt without a response. This is client-go's TLS handshake timeout. */
const OPEN_TIMEOUT_MS = 10_000;

/** Opens the watch, and keeps it open until `close` is called. */
export function openWatchStream(target: WatchTarget): WatchStream {
    const gaps: Pause[] = [];
    /** The resource version to resume from; undefined to start from the current state. */
    let version: string | undefined;
    let opened = 0;
    let closed = false;
    let lostAt = preciseNow();
    let retry: NodeJS.Timeout | undefined;
    let request: ClientRequest;
    const onEvent = ({ type, object }: WatchEvent): void => {
        // After an error, such as 410 Gone, the watch restarts from the current state.
        if (type === "ERROR") {
            version = undefined;
            return;
        }
        const isInitial = type === "ADDED";
        // Initial events are not ordered by version, so resuming from one of them could miss changes.
        if (!isInitial) version = object?.metadata?.resourceVersion ?? version;
        target.onData(object?.data ?? {}, isInitial);
    };
    const open = (): void => {
        const { secure: _secure, ...options } = target.session;
        const from = version === undefined ? "" : `&resourceVersion=${encodeURIComponent(version)}`;
        request = https.get({ ...options, path: `${target.path}${from}`, agent: false, timeout: OPEN_TIMEOUT_MS });
        let isAccepted = false;
        request.on("response", (response) => {
            isAccepted = response.statusCode === 200;
            if (isAccepted) {
                if (opened > 0) gaps.push({ at: lostAt, milliseconds: Math.round(preciseNow() - lostAt) });
                opened += 1;
            }
            request.setTimeout(IDLE_TIMEOUT_MS);
            let rest = "";
            response.setEncoding("utf8");
            response.on("data", (chunk: string) => {
                const lines = (rest + chunk).split("\n");
                rest = lines.pop() ?? "";
                if (!isAccepted) return;
                // Ignores lines that are not JSON, such as a proxy's error page.
                const events = lines.flatMap((line) => attempt(() => JSON.parse(line) as WatchEvent) ?? []);
                for (const event of events) onEvent(event);
            });
            response.on("error", () => undefined);
        });
        request.on("timeout", () => request.destroy());
        request.on("error", () => undefined);
        request.on("close", () => {
            if (isAccepted) lostAt = preciseNow();
            if (!closed) retry = setTimeout(open, RETRY_PAUSE);
        });
    };
    open();
    return {
        get opened() {
            return opened;
        },
        gaps,
        close() {
            closed = true;
            clearTimeout(retry);
            request.destroy();
        },
    };
}
