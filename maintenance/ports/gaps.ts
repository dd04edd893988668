/** A change that the operator makes to a file. */
export interface GapEdit {
    readonly file: string;
    /** The line that opens the section, without indentation; if missing, lines are deleted anywhere, and added at the end. */
    readonly under?: string;
    /** Lines of that section to delete. */
    readonly remove: readonly string[];
    /** Lines to insert directly below `under`, with their indentation. */
    readonly add: readonly string[];
}

/** The one gap that refuses a run: it cuts nodes off from the API. */
export const NODE_PROXY_GAP = "node-proxy";

/** Something in another installer's setup that makes requests fail during maintenance. */
export interface AvailabilityGap {
    /** Short and stable, as in `admin-socket`. */
    readonly id: string;
    /** Where it is; empty for the whole cluster. */
    readonly hosts: readonly string[];
    /** The hosts whose maintenance it affects. */
    readonly affects: readonly string[];
    /** What is missing, and what fails. */
    readonly problem: string;
    /** The edits to make on each of `hosts`. */
    readonly edits: readonly GapEdit[];
    /** A package to install on them. */
    readonly install?: string;
    /** How to apply the edits safely, or what else to do. */
    readonly next: string;
}
