import type { LeaseRecord, RunLease } from "../../cluster/runStore";

/** Of a record that nobody could write yet. */
const UNWRITTEN = "";

/**
 * The Lease where the API may refuse all writes, because of a webhook or an etcd alarm ("database space exceeded"). Nobody else can take it
 * then either, so it counts as acquired, and a renewal writes it as soon as that is possible. Only for commands that also check the host locks.
 * @param warn called with the first refusal
 */
export function bestEffortLease(store: RunLease, warn: (error: unknown) => void): RunLease {
    let state: "untried" | "refused" | "written" = "untried";
    const attempt = async (write: Promise<LeaseRecord | undefined>, otherwise: LeaseRecord) => {
        try {
            const written = await write;
            if (written !== undefined) state = "written";
            return written;
        } catch (error) {
            // Once others can see it, a failed release must be retried.
            if (state === "written") throw error;
            if (state === "untried") warn(error);
            state = "refused";
            return otherwise;
        }
    };
    const create = (record: Omit<LeaseRecord, "resourceVersion">) =>
        attempt(store.create(record), { ...record, resourceVersion: UNWRITTEN });
    return {
        read: () => store.read(),
        create,
        replace: (record) =>
            record.resourceVersion === UNWRITTEN ? create(record) : attempt(store.replace(record), record),
    };
}
