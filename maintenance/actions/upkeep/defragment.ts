import { Duration } from "../../../model/duration";
import { MEMBERSHIP } from "../../checks/checks";
import { reasons } from "../../checks/judge";
import { errorLine } from "../../base/errorLine";
import { RefusedError } from "../../base/refusedError";
import { DeadlineError, until } from "../../base/until";
import type { Keeping } from "./keeping";
import { withoutRequests } from "./withoutRequests";

/** Until a member that stood still has caught up, or one has ended what an earlier run has begun. */
const HEALTHY_DEADLINE = Duration.seconds(60);

/** What became of a member's database, in bytes. */
export interface Defragmented {
    readonly host: string;
    readonly before: number;
    readonly after: number;
}

/** The hosts in the order in which their members stand still: the leader is the last. */
export async function leaderLast(
    hosts: readonly string[],
    { etcd }: Pick<Keeping, "etcd">,
): Promise<readonly string[]> {
    const { leader } = await etcd.view();
    return hosts.toSorted((a, b) => Number(a === leader) - Number(b === leader));
}

/** Defragments one member, which leads nobody then. Returns when it answers again. @throws DeadlineError when it does not */
export async function defragment(host: string, keeping: Keeping): Promise<Defragmented> {
    const { etcd, upkeep, clock, report } = keeping;
    const { members } = await etcd.view();
    if (members.filter(({ learner }) => !learner).length > 1) await etcd.moveLeaderAway(host);
    const before = (await upkeep.database(host)).bytes;
    report(`${host}: defragmenting ${Math.ceil(before / 2 ** 20)} MiB`);
    await upkeep.defragment(host);
    await until({
        what: `the etcd member of ${host} to answer`,
        deadline: HEALTHY_DEADLINE,
        clock,
        observe: () =>
            etcd.view().then((now) => now.members.find((member) => member.host === host)?.unhealthy, errorLine),
        satisfied: (why) => why === "",
        describe: (why) => why ?? "it is not listed",
    });
    return { host, before, after: (await upkeep.database(host)).bytes };
}

/**
 * The same for several, one at a time, each only while all members are well and no alarm speaks against it (TRAPS 8).
 * @param check called before each; throws to end before it
 * @throws RefusedError when the members do not become well
 */
export async function defragmentInTurn(
    hosts: readonly string[],
    keeping: Keeping,
    check: () => void,
): Promise<readonly Defragmented[]> {
    const done: Defragmented[] = [];
    for (const host of await leaderLast(hosts, keeping)) {
        await awaitWell(`defragmentation of ${host}`, keeping);
        check();
        done.push(await withoutRequests(host, keeping, () => defragment(host, keeping)));
    }
    return done;
}

/** @throws RefusedError with what is wrong with the members, or with etcd as a whole */
export async function awaitWell(subject: string, { inventory, etcd, clock, report }: Keeping): Promise<void> {
    try {
        await until({
            what: "all members of etcd to be well",
            deadline: HEALTHY_DEADLINE,
            clock,
            observe: async () => {
                const view = await etcd.view().catch(errorLine);
                return reasons(MEMBERSHIP, { inventory, etcd: view, going: [], runId: "" });
            },
            satisfied: (why) => why.length === 0,
            describe: (why) => why.join("; "),
            report: (why) => report(`waiting, because ${why}`),
        });
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
        throw new RefusedError(
            subject,
            [error.lastObservation],
            "nothing was done to it; run again when that is mended",
        );
    }
}
