import type { LeaseRecord, RunLease } from "../../ports/runStore";

/** The resourceVersion of a record that could not be written yet. */
const UNWRITTEN = "";

/**
 * The Lease for an API that may reject all writes, because of a webhook or an etcd alarm ("database space exceeded").
 * No other process can take it then either, so it counts as acquired, and a renewal writes it as soon as that is
 * possible. Only for commands that also check the host locks.
 * @param warn called with the first rejection
 */
export function bestEffortLease(store: RunLease, warn: (error: unknown) => void): RunLease {
    let state: "untried" | "refused" | "written" = "untried";
    const attempt = async (write: Promise<LeaseRecord | undefined>, otherwise: LeaseRecord) => {
        try {
            const written = await write;
            if (written !== undefined) state = "written";
            return written;
        } catch (error) {
            // Once the Lease was written, other processes can see it, so a failed write such as its release is an
            // error.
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
