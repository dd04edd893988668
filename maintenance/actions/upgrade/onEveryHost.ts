import pLimit from "p-limit";
import { RefusedError, unlessLockLost } from "../../base/errors";
import { shortList } from "../../base/shortList";
import { withoutName } from "../../base/withoutName";

const PARALLEL = 20;

/** Each distinct line once, starting with the names of its hosts. */
export function withHosts(lines: readonly { readonly host: string; readonly line: string }[]): string[] {
    const same = Map.groupBy(lines, ({ host, line }) => withoutName(line, host));
    return [...same].map(([line, group]) => `${shortList(group.map(({ host }) => host))}: ${line}`);
}

/**
 * Refuses the upgrade if there is any blocker. Only for use before the first host leaves service.
 * @throws RefusedError
 */
export function refuseIfAny(blockers: readonly string[]): void {
    if (blockers.length > 0)
        throw new RefusedError("upgrade", blockers, "no host has left service; fix this and run again");
}

/**
 * Runs `work` on the hosts concurrently, and returns the results in the hosts' order.
 * @throws RefusedError with each distinct failure; LockLostError
 */
export async function onEveryHost<T>(
    hosts: readonly string[],
    work: (host: string) => Promise<T>,
): Promise<Map<string, T>> {
    const limit = pLimit(PARALLEL);
    const results = await Promise.allSettled(hosts.map((host) => limit(() => work(host))));
    const answers = new Map<string, T>();
    const failures: { host: string; line: string }[] = [];
    for (const [index, result] of results.entries()) {
        const host = hosts[index] ?? "";
        if (result.status === "fulfilled") answers.set(host, result.value);
        else failures.push({ host, line: reasonOf(result.reason) });
    }
    refuseIfAny(withHosts(failures));
    return answers;
}

function reasonOf(error: unknown): string {
    return error instanceof RefusedError ? `${error.seen.join("; ")}: ${error.next}` : unlessLockLost(error);
}
