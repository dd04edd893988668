import { Duration } from "../../../model/duration";
import { inventoryMembers } from "../../../model/inventory";
import { EXIT } from "../../base/exitCodes";
import { withHosts, type HostsOfCluster } from "../../command/hostsOfCluster";
import { finishAtSignal } from "../../command/finishAtSignal";
import type { Io } from "../../base/io";
import { openRestoreControl } from "../../adapters/host/restoreControl";
import { systemClock } from "../../base/clock";
import { RefusedError } from "../../base/refusedError";
import { refuseWhileClaimed } from "../../engine/lock/hostLock";
import { besideNoRun } from "../restore/restoringCluster";
import type { MemberOptions } from "./etcdMembersCommand";
import { mayBegin, openMembers, refuseOthers, type MemberPorts } from "./membersOfCluster";
import { memberNamed, planRemoval } from "./planRemoval";
import { REPLACE } from "./runReplace";

/** As `pulumi up` waits before it takes a silent member for dead. */
const PATIENCE = Duration.seconds(15);

/** A change of members, once everything that is against it has been said. */
interface Change {
    /** Begins with `Would`. */
    readonly would: string;
    readonly done: string;
    carryOut(): Promise<void>;
}

/** What a command would change; a text says that there is nothing to do. */
type Plan = (ports: MemberPorts, cluster: HostsOfCluster) => Promise<Change | string>;

/** Hands leadership to a host's member, or away from the present leader. @throws RefusedError, LockHeldError, ConfigError */
export function runMoveLeader(to: string | undefined, options: MemberOptions, io: Io): Promise<number> {
    return change("move-leader", options, io, async ({ membership }, { inventory }) => {
        if (to !== undefined) refuseOthers(inventory, to);
        const { leader, successors } = await membership.leadership();
        const successor = to ?? successors[0];
        if (successor === undefined || leader === undefined)
            throw new RefusedError(
                "move of etcd's leadership",
                ["nobody else can lead"],
                "`quorate etcd members` says what is wrong with the others; bring one back first",
            );
        if (successor === leader) return `${leader} leads etcd already`;
        if (!successors.includes(successor))
            throw new RefusedError(
                `leadership of ${successor}`,
                ["its member does not answer, or has no vote"],
                "see `quorate etcd members`",
            );
        return {
            would: `Would hand etcd's leadership from ${leader} to ${successor}.`,
            done: `${successor} leads etcd`,
            carryOut: () => membership.moveLeaderTo(successor),
        };
    });
}

/** Gives a learner its vote. @throws RefusedError, LockHeldError, ConfigError */
export function runPromote(host: string, options: MemberOptions, io: Io): Promise<number> {
    return change("promote", options, io, async ({ etcd, membership }, { inventory }) => {
        refuseOthers(inventory, host);
        const { learner, started } = memberNamed(await etcd.view(), host);
        if (!learner) return `the etcd member of ${host} has a vote already`;
        if (!started)
            throw new RefusedError(
                `vote of ${host}`,
                ["its etcd member was added and has never started"],
                "run `pulumi up`, which finishes its join, or `quorate etcd replace`",
            );
        return {
            would: `Would give the etcd member of ${host} its vote.`,
            done: `the etcd member of ${host} has its vote`,
            carryOut: () => membership.promote(host, (line) => io.stderr.write(`quorate: ${line}\n`)),
        };
    });
}

/** Takes a member out that is dead or unknown. @throws RefusedError, LockHeldError, ConfigError */
export function runRemove(name: string, options: MemberOptions, io: Io): Promise<number> {
    return withHosts(options, io, (cluster) => removeMember(cluster, name, options, io));
}

/** The same on a cluster that is open. */
export function removeMember(cluster: HostsOfCluster, name: string, options: ChangeOptions, io: Io): Promise<number> {
    return changeMembers("remove", cluster, options, io, async ({ etcd, membership }) => {
        const member = planRemoval(await etcd.view(), name);
        const who = member.host === "" ? `member ${member.id}` : `the member ${member.id} of ${member.host}`;
        return {
            would: `Would take ${who} out of etcd.`,
            done: `${who} is none any more`,
            async carryOut() {
                // One that is only slow, or just begins, is not dead.
                if (member.host !== "") await systemClock.pause(PATIENCE.milliseconds);
                await membership.remove(planRemoval(await etcd.view(), name));
            },
        };
    });
}

type ChangeOptions = Pick<MemberOptions, "dryRun" | "yes" | "timeout" | "format" | "json">;

function change(what: string, options: MemberOptions, io: Io, plan: Plan): Promise<number> {
    return withHosts(options, io, (cluster) => changeMembers(what, cluster, options, io, plan));
}

async function changeMembers(
    what: string,
    cluster: HostsOfCluster,
    options: ChangeOptions,
    io: Io,
    plan: Plan,
): Promise<number> {
    const { remote, inventory } = cluster;
    const { traces } = openRestoreControl(remote, { inventory, clock: systemClock, timeout: options.timeout });
    const hosts = inventoryMembers(inventory);
    // A replacement that broke off may be unable to go on until a dead member is out.
    const refuse = () => refuseWhileClaimed(hosts, ({ name }) => traces(name), REPLACE);
    await refuse();
    const planned = await plan(openMembers(cluster), cluster);
    const say = (line: string) => io.stderr.write(`quorate: ${line}\n`);
    if (typeof planned === "string") say(planned);
    else if (await mayBegin(planned.would, options, io)) {
        await besideNoRun({ ...cluster, runId: `etcd-${what}`, borrows: true }, io, async () => {
            finishAtSignal(io, "the change of members", "open whether it is made");
            await refuse();
            await planned.carryOut();
        });
        say(planned.done);
    }
    return EXIT.ok;
}
