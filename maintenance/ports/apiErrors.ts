/** The credentials are not accepted. */
export const UNAUTHORIZED = 401;
/** The credentials lack a permission, or admission refuses. */
export const FORBIDDEN = 403;
/** The object does not exist. */
export const NOT_FOUND = 404;
/** The object was modified concurrently, or already exists. */
export const CONFLICT = 409;
/** The server is busy, or a PDB refuses an eviction. */
export const TOO_MANY_REQUESTS = 429;
/** The lowest code of a failure of the server. */
export const SERVER_ERROR = 500;

/** One entry of an error's `details.causes`. */
export interface ApiCause {
    readonly reason: string;
    readonly message: string;
    /** The path of the field that it refers to, such as `.spec.replicas`; empty if there is none. */
    readonly field: string;
}

/** An error response of the API server. */
export class ApiError extends Error {
    constructor(
        readonly code: number,
        /** The server's message. */
        readonly reason: string,
        /** The details, for example the PDBs that block an eviction. */
        readonly causes: readonly ApiCause[],
    ) {
        super(`the API server returned ${code}: ${reason}`);
        this.name = "ApiError";
    }

    /**
     * Whether admission has denied the request. Webhooks and policies can choose any status code, so the code means
     * nothing then.
     */
    get isDenial(): boolean {
        return /denied (the )?request/.test(this.reason);
    }

    /** Whether the server is overloaded or has just started. A PDB also causes 429, but with `causes`. */
    get isBusy(): boolean {
        return this.code === TOO_MANY_REQUESTS && this.causes.length === 0 && !this.isDenial;
    }

    /** Whether the error is due to an etcd leader election. The request may have been applied anyway. */
    get isOfElection(): boolean {
        return /^etcdserver: (leader changed|no leader|request timed out)/.test(this.reason);
    }
}

/** No API server gave a usable response. */
export class NoAnswerError extends Error {
    constructor(
        failures: readonly string[],
        /**
         * The 502, 503 and 504 responses, from servers that are stopping or starting, or whose backend, such as a
         * webhook, is down.
         */
        readonly refusals: readonly ApiError[],
        /** The last failure. */
        cause?: Error,
    ) {
        super(`no API server is available: ${failures.join("; ")}`, { cause });
        this.name = "NoAnswerError";
    }
}

/** Whether the credentials lack the permission for a request. */
export function isForbidden(error: unknown): boolean {
    return error instanceof ApiError && error.code === FORBIDDEN;
}

/** Turns "not found" into undefined. */
export async function orUndefined<T>(request: Promise<T>): Promise<T | undefined> {
    try {
        return await request;
    } catch (error) {
        if (error instanceof ApiError && error.code === NOT_FOUND && !error.isDenial) return undefined;
        throw error;
    }
}

/** For a list that `kubectl drain` does not need: empty if the resource is not installed, or if the credentials may not list it. */
export async function orEmpty<T>(list: Promise<readonly T[]>): Promise<readonly T[]> {
    try {
        return await list;
    } catch (error) {
        if (error instanceof ApiError && (error.code === FORBIDDEN || error.code === NOT_FOUND)) return [];
        throw error;
    }
}
