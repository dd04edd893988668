import { isHealthyVoter, isOrphaned, type EtcdControl, type EtcdView } from "../../cluster/etcd";
import type { MembershipChanges } from "../../cluster/membership";
import type { Replacement } from "../../cluster/replacement";
import type { Report } from "../../cluster/report";
import type { RestoreChanges } from "../../cluster/restore";
import { errorLine } from "../../base/errorLine";

/** A member that begins anew from the others, on a host that lives. */
export interface Replacing {
    readonly host: string;
    /** Names the replacement, the same when it goes on after an interruption. */
    readonly id: string;
    readonly etcd: EtcdControl;
    readonly membership: Pick<MembershipChanges, "moveLeaderTo" | "expect" | "promote">;
    readonly replacement: Replacement;
    /** What of API server and etcd the host has. */
    readonly servers: Pick<RestoreChanges, "stop" | "start">;
    readonly report: Report;
}

/**
 * Ends a host's etcd member, with an API server beside it, keeps its data aside, takes its old member out and has a new one join without a vote, which it gets
 * when it has all data. May be done again after an interruption anywhere: it goes on. Returns when all that has ended serves again.
 */
export async function replaceMember(replacing: Replacing): Promise<void> {
    const { host, id, etcd, membership, replacement, servers, report } = replacing;
    const { aside, begun } = await replacement.traces(host, id);
    if (!aside) {
        await etcd.moveLeaderAway(host);
        report("its etcd member ends");
        await servers.stop(host, report);
        await replacement.layAside(host, id);
    }
    const view = await etcd.view();
    const own = view.members.find((member) => member.host === host);
    await leadByIntactMember(view, replacing);
    // While the new one may not start, one that has started is the old one.
    if (!begun && own?.started === true) {
        report("its old member is removed");
        await etcd.removeMember(host);
    } else if (own === undefined) {
        // An interrupted removal may have left the old member's alarm.
        await etcd.removeMember(host);
    }
    if (!begun || own?.started !== true) {
        report("a new member joins");
        await replacement.begin(host, await membership.expect(host));
    }
    await membership.promote(host, report);
    report("its new member has a vote; waiting until it serves");
    await servers.start(host, report).catch(async (error: unknown) => {
        // This replacement must finish, or the next corrupt member could never be replaced.
        if (corruptHosts(await etcd.view()).length === 0) throw error;
        report(`${errorLine(error)}; etcd refuses writes while another member is corrupt: see \`quorate status\``);
    });
}

/** The new member gets the leader's database, so that must not be a corrupt one. */
async function leadByIntactMember(view: EtcdView, { host, membership }: Replacing): Promise<void> {
    const corrupt = corruptHosts(view);
    if (view.leader === undefined || !corrupt.includes(view.leader)) return;
    const intact = view.members.find(
        (member) => isHealthyVoter(member) && ![host, "", ...corrupt].includes(member.host),
    );
    if (intact === undefined) throw new Error("every other etcd member has the alarm CORRUPT; restore a snapshot");
    await membership.moveLeaderTo(intact.host);
}

function corruptHosts(view: EtcdView): readonly string[] {
    return view.alarms.filter((each) => each.alarm === "CORRUPT" && !isOrphaned(each, view)).map(({ host }) => host);
}
