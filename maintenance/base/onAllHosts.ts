import { errorLine } from "./errorLine";

/** Does the same on all hosts at the same time, and waits for all of them. @throws Error with every failure */
export async function together(hosts: readonly string[], work: (host: string) => Promise<unknown>): Promise<void> {
    const results = await Promise.allSettled(hosts.map(work));
    const failures = results.flatMap((result) => (result.status === "rejected" ? [errorLine(result.reason)] : []));
    if (failures.length > 0) throw new Error(failures.join("; "));
}
