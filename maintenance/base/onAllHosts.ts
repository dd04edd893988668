import { errorLine } from "./errors";

/** Runs the same work on all hosts concurrently, and waits for all of them. @throws the only failure, or an Error with every failure */
export async function onAllHosts(hosts: readonly string[], work: (host: string) => Promise<unknown>): Promise<void> {
    const results = await Promise.allSettled(hosts.map(work));
    const failures = results.flatMap((result) => (result.status === "rejected" ? [result.reason as unknown] : []));
    if (failures.length > 0) throw failures.length === 1 ? failures[0] : new Error(failures.map(errorLine).join("; "));
}
