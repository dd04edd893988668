import { setTimeout } from "node:timers/promises";
import { Duration } from "../../../../model/duration";
import { errorLine } from "../../../base/errors";
import { ApiError } from "../../../ports/apiErrors";
import type { MetadataOnly } from "../../../ports/clusterReads";
import type { ApiCaller } from "./apiCaller";
import { EXPIRED, listPages } from "./freshReads";
import { parseLean } from "./leanJson";

/** Receives a collection and its changes. */
export interface ListWatcher<T> {
    /** All objects: at the start, and whenever changes have been missed. */
    listed(objects: readonly T[]): void;
    changed(object: T, isDeleted: boolean): void;
    /** A request has ended, or the server has confirmed that nothing has changed. */
    caughtUp(): void;
    /** The request is repeated. */
    failed(why: string): void;
}

/** How long one watch request lasts. A short one cannot hide that its server has died without closing the connection. */
export const WATCH_LENGTH = Duration.seconds(4);
/** Between two requests, in milliseconds. */
const PAUSE = { afterEnd: 50, afterFailure: 1000 };

interface WatchEvent<T> {
    readonly type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK" | "ERROR";
    readonly object: T;
}

/**
 * Lists a collection, and follows its changes at any API server until the signal is aborted
 * (https://kubernetes.io/docs/reference/using-api/api-concepts/#efficient-detection-of-changes). Never throws.
 * @param api with a timeout above {@link WATCH_LENGTH}
 */
export async function watchList<T extends MetadataOnly>(
    api: ApiCaller,
    path: string,
    watcher: ListWatcher<T>,
    signal: AbortSignal,
): Promise<void> {
    // It is changed in place, so that a request that is repeated at another server continues after the last event.
    const query = {
        watch: "true",
        allowWatchBookmarks: "true",
        timeoutSeconds: `${WATCH_LENGTH.wholeSeconds}`,
        resourceVersion: "",
    };
    const list = async (): Promise<void> => {
        let page: MetadataOnly = {};
        watcher.listed(await listPages<T>(api, { path, signal }, (body) => (page = parseLean(body) as MetadataOnly)));
        query.resourceVersion = page.metadata?.resourceVersion ?? "";
    };
    const onLine = (line: string): void => {
        const { type, object } = JSON.parse(line) as WatchEvent<T>;
        // An error has no version. It ends the watch, usually because its version has expired.
        query.resourceVersion = object.metadata?.resourceVersion ?? "";
        if (type === "BOOKMARK") watcher.caughtUp();
        else if (type !== "ERROR") watcher.changed(object, type === "DELETED");
    };
    while (!signal.aborted) {
        let pause = PAUSE.afterEnd;
        try {
            if (query.resourceVersion === "") await list();
            await api.call({ method: "GET", path, query, onLine, signal });
            if (query.resourceVersion === "") pause = PAUSE.afterFailure;
            else watcher.caughtUp();
        } catch (error) {
            if (error instanceof ApiError && error.code === EXPIRED) query.resourceVersion = "";
            pause = PAUSE.afterFailure;
            watcher.failed(errorLine(error));
        }
        await setTimeout(pause, undefined, { signal }).catch(() => undefined);
    }
}
