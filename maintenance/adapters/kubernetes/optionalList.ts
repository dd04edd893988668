import { ApiError, type ApiCaller } from "./apiCaller";
import { listPages } from "./listPages";

const FORBIDDEN = 403;
const NOT_FOUND = 404;

/** Lists a resource that `kubectl drain` does not need. Empty if it is not installed, or if the credentials may not list it. */
export async function optionalList<T>(api: ApiCaller, path: string): Promise<readonly T[]> {
    try {
        return await listPages<T>(api, { path });
    } catch (error) {
        if (error instanceof ApiError && (error.code === FORBIDDEN || error.code === NOT_FOUND)) return [];
        throw error;
    }
}
