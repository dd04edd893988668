import type { ConfigProblem } from "./configError";

/**
 * Reports each item whose `key` duplicates that of an earlier item.
 * @param list the list's path in the configuration
 * @param next the advice that ends the message
 */
export function repeated<T>(
    list: string,
    items: readonly T[],
    key: keyof T & string,
    next = "each needs its own",
): ConfigProblem[] {
    const firsts = new Map<unknown, number>();
    return items.flatMap((item, index) => {
        const first = firsts.getOrInsert(item[key], index);
        if (first === index) return [];
        const message = `${String(item[key])} is already ${list}[${first}]; ${next}`;
        return [{ path: `${list}[${index}].${key}`, message }];
    });
}
