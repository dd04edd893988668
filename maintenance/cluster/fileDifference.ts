/** One way in which a cluster differs from its cluster file. */
export interface FileDifference {
    /** A host, or the object that differs. */
    readonly subject: string;
    readonly found: string;
    /** Whether a snapshot or a restore would go wrong because of it. */
    readonly affectsData: boolean;
}

/** What to do about differences. */
export const UPDATE_FILE = "if the cluster is as it should be, edit the cluster file or run `quorate discover` again";
