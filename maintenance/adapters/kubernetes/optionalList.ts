import { ApiError, type ApiCaller } from "./apiCaller";
import { listPages } from "./listPages";

const FORBIDDEN = 403;
const NOT_FOUND = 404;

/** Lists a resource that `kubectl drain` does not need. Empty if it is not installed, or if the credentials may not list it. */
export function optionalList<T>(api: ApiCaller, path: string): Promise<readonly T[]> {
    return orEmpty(listPages<T>(api, { path }));
}

/** Like {@link optionalList}, for a request that is already in flight. */
export async function orEmpty<T>(list: Promise<readonly T[]>): Promise<readonly T[]> {
    try {
        return await list;
    } catch (error) {
        if (error instanceof ApiError && (error.code === FORBIDDEN || error.code === NOT_FOUND)) return [];
        throw error;
    }
}
