import { ApiError, type ApiCaller } from "./apiCaller";
import { readBody, type Question } from "./apiRead";
import { parseLean } from "./leanJson";

/** Objects of one answer, as client-go has it (tools/pager). */
const PAGE = 500;
/** The server has forgotten the state that a list began with. */
const EXPIRED = 410;

/** One answer. */
interface Page<T> {
    readonly metadata?: { readonly continue?: string };
    /** None, or null, when there are none. */
    readonly items?: readonly T[] | null;
}

/**
 * All objects of a list as they were at one moment, some at a time
 * (https://kubernetes.io/docs/reference/using-api/api-concepts/#retrieving-large-results-sets-in-chunks): the same memory serves
 * each answer, where one of a hundred megabytes costs twice as much to read. A list that expires on the way is read anew as a whole.
 * @param parse reads one answer; without `managedFields` when left out
 */
export async function listPages<T>(
    api: ApiCaller,
    question: Question,
    parse: (body: Buffer) => unknown = parseLean,
): Promise<readonly T[]> {
    const read = async (query: Question["query"]) =>
        parse(await readBody(api, { ...question, query: { ...question.query, ...query } })) as Page<T>;
    const pages: (readonly T[])[] = [];
    let next = "";
    do {
        try {
            const page = await read({ limit: `${PAGE}`, ...(next !== "" && { continue: next }) });
            pages.push(page.items ?? []);
            next = page.metadata?.continue ?? "";
        } catch (error) {
            if (next === "" || !(error instanceof ApiError && error.code === EXPIRED)) throw error;
            return (await read({})).items ?? [];
        }
    } while (next !== "");
    return pages.flat();
}
