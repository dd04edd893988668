import { RefusedError } from "../base/errors";

/** One way in which a cluster differs from its cluster file. */
export interface FileDifference {
    /** A host, or the object that differs. */
    readonly subject: string;
    readonly found: string;
    /** Whether a snapshot or a restore would go wrong because of it. */
    readonly affectsData: boolean;
}

/** What to do about differences. */
export const UPDATE_FILE =
    "if the cluster is as it should be, update the cluster file with `quorate discover --save FILE`";

/** The refusal of a cluster file that `quorate discover --control-plane` has written. */
export function incompleteFileError(command: string): RefusedError {
    return new RefusedError(
        command,
        ["the cluster file has no id, so it serves only to repair etcd, and to renew certificates that have expired"],
        "once the API responds, complete it with `quorate discover --save FILE`",
    );
}
