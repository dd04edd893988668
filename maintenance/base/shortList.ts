/** Text for people lists up to this many hosts or steps of one kind, and summarizes more. */
export const MAX_LISTED = 10;

/** The names with commas between them; of a long list, the first ones and the number of the others. */
export function shortList(names: readonly string[]): string {
    const more = names.length - MAX_LISTED;
    return names.slice(0, MAX_LISTED).join(", ") + (more > 0 ? ` and ${more} more` : "");
}
