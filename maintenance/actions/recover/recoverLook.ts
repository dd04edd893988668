import { isDeepStrictEqual } from "node:util";
import { Duration } from "../../../model/duration";
import { inventoryHosts, inventoryMembers, type ClusterInventory } from "../../../model/inventory";
import type { EtcdReadings } from "../../cluster/etcd";
import type { MemberRemains, Recovery } from "../../cluster/recovery";
import type { RestoreReadings, RestoreTraces } from "../../cluster/restore";
import type { Etcd } from "../../adapters/etcd/etcdctl";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { HostKeyError, UnreachableError } from "../../adapters/ssh/remote";
import { systemClock, type Clock } from "../../base/clock";
import { ageOf, readClock } from "../../base/clockReading";
import { errorLine } from "../../base/errorLine";
import { RefusedError } from "../../base/refusedError";
import { DeadlineError, until } from "../../base/until";
import type { Remnant } from "./planRecovery";

/** An election takes less. */
const PATIENCE = Duration.seconds(15);

/**
 * Whether members answer through consensus, within a while, or at least follow a leader after it: with slow disks that is all that can be
 * seen of a quorum.
 */
export function hasQuorum(
    etcd: EtcdReadings,
    isLed: () => Promise<boolean>,
    clock: Clock = systemClock,
): Promise<boolean> {
    const answers = until({
        what: "etcd to answer through consensus",
        deadline: PATIENCE,
        clock,
        observe: () => etcd.view().then(() => "", errorLine),
        satisfied: (why) => why === "",
        describe: (why) => why,
    });
    return answers.then(
        () => true,
        (error: unknown) => {
            if (error instanceof DeadlineError) return isLed();
            throw error;
        },
    );
}

/** Whether a member with a vote has a leader. Without quorum none has for longer than an election takes; learners remember the last one. */
export async function isLed(etcd: Pick<Etcd, "status">, inventory: ClusterInventory): Promise<boolean> {
    const hosts = inventoryMembers(inventory);
    const answers = await Promise.allSettled(hosts.map((host) => etcd.status(host)));
    return answers.some(
        (answer) => answer.status === "fulfilled" && !answer.value.learner && answer.value.leaderId !== undefined,
    );
}

interface Looking {
    readonly inventory: ClusterInventory;
    readonly recovery: Pick<Recovery, "remains">;
    /** Hosts whose data a person gives up. */
    readonly gone: readonly string[];
}

/** What every host with a member still has of etcd. @throws RemoteError when one answers, but not this */
export function remnants({ inventory, recovery, gone }: Looking): Promise<readonly Remnant[]> {
    return Promise.all(
        inventoryMembers(inventory).map(async (host) => {
            const { isMember, data } = await unlessGone(recovery.remains(host.name), NOTHING);
            return { host: host.name, isGone: !isMember, data: gone.includes(host.name) ? undefined : data };
        }),
    );
}

const NOTHING: MemberRemains = { isMember: false, data: undefined };

/** What a host says. @param otherwise of one that is gone @throws RemoteError when one answers, but not this */
async function unlessGone<T, U>(said: Promise<T>, otherwise: U): Promise<T | U> {
    try {
        return await said;
    } catch (error) {
        // With another key it was installed anew.
        if (error instanceof UnreachableError || error instanceof HostKeyError) return otherwise;
        throw error;
    }
}

/** What restores have left on a host. */
export interface HostTraces {
    readonly host: string;
    readonly traces: RestoreTraces;
}

/** The same of all control planes that answer and have no member, where etcd has hosts of its own. */
export async function tracesBeside(
    inventory: ClusterInventory,
    { traces }: Pick<RestoreReadings, "traces">,
): Promise<readonly HostTraces[]> {
    const members = inventoryMembers(inventory);
    const beside = inventoryHosts(inventory, "control-plane").filter((host) => !members.includes(host));
    const found = await Promise.all(
        beside.map(async ({ name }) => ({ host: name, traces: await unlessGone(traces(name), undefined) })),
    );
    return found.flatMap(({ host, traces: left }) => (left === undefined ? [] : [{ host, traces: left }]));
}

/** Marks the members that report being learners. */
export function withLearners(
    found: readonly Remnant[],
    etcd: Pick<Etcd, "status">,
    inventory: ClusterInventory,
): Promise<readonly Remnant[]> {
    return Promise.all(
        found.map(async (remnant) => {
            if (remnant.data === undefined) return remnant;
            const status = await etcd.status(inventoryHost(inventory, remnant.host)).catch(() => undefined);
            return status === undefined ? remnant : { ...remnant, isLearner: status.learner };
        }),
    );
}

/** The same with what their logs end with, where there is a choice. Nobody has quorum. */
export async function compared(
    found: readonly Remnant[],
    { lastEntry }: Pick<Recovery, "lastEntry">,
): Promise<readonly Remnant[]> {
    if (found.filter(({ data }) => data !== undefined).length < 2) return found;
    return Promise.all(
        found.map(async (remnant) =>
            remnant.data === undefined ? remnant : { ...remnant, last: await lastEntry(remnant.host) },
        ),
    );
}

/** Somebody who answers within it has not given lost hosts the time to boot. */
const AT_ONCE = Duration.seconds(5);

/**
 * Makes a plan, and once more after a person was asked: lost hosts may have come back meanwhile, and written since what a recovery
 * would lose.
 * @param ask whether to begin
 * @returns undefined when nothing is to be done
 * @throws RefusedError when the plan is another one by then
 */
export async function agreedPlan<Plan>(
    make: () => Promise<Plan>,
    ask: (plan: Plan) => Promise<boolean>,
    clock: Clock = systemClock,
): Promise<Plan | undefined> {
    const plan = await make();
    const asked = readClock(clock);
    if (!(await ask(plan))) return undefined;
    if (ageOf(asked, clock) < AT_ONCE.milliseconds || isDeepStrictEqual(plan, await make())) return plan;
    const why = "the hosts are not as they were when you were asked";
    throw new RefusedError("recovery of etcd", [why], "nothing was changed; run again");
}
