import type { ConfigProblem } from "./configError";

/**
 * A problem for each value that stands in a list more than once, at its later places.
 * @param list how the configuration calls the list
 * @param next what to do about it
 */
export function repeated<T>(
    list: string,
    items: readonly T[],
    key: keyof T & string,
    next = "each needs its own",
): ConfigProblem[] {
    const firsts = new Map<unknown, number>();
    return items.flatMap((item, index) => {
        const first = firsts.get(item[key]) ?? index;
        firsts.set(item[key], first);
        if (first === index) return [];
        const message = `${String(item[key])} is already ${list}[${first}]; ${next}`;
        return [{ path: `${list}[${index}].${key}`, message }];
    });
}
