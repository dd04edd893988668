import { StoredFormatError } from "../../../model/storedFormat";
import type { RestoreChanges, RestoreClaim, RestoreReadings, RestoreTraces } from "../../cluster/restore";
import { LockHeldError } from "../../base/lockErrors";
import { parseHolder } from "../../cluster/lockHolder";
import { RefusedError } from "../../base/refusedError";
import { together } from "../../base/onAllHosts";

/** Whether a process is known to be dead; of other machines nothing is known. */
export type IsDead = (holder: { readonly machine: string; readonly pid: number }) => boolean;

/** The restore that stands on control planes; most of them decide where one has broken off in the middle of beginning. */
export function standingClaim(traces: readonly RestoreTraces[]): RestoreClaim | undefined {
    return traces.find(({ claim }) => claim !== undefined)?.claim;
}

/** A host lock that cannot be read is still a lock, and its host is not unreachable. @throws StoredFormatError */
export function refuseUnreadableLock(answers: readonly PromiseSettledResult<RestoreTraces>[]): void {
    for (const answer of answers) {
        if (answer.status === "rejected" && answer.reason instanceof StoredFormatError) throw answer.reason;
    }
}

/** The claim that stands on those of the hosts that answer. @throws StoredFormatError */
export async function claimOnAny<Host>(
    hosts: readonly Host[],
    traces: (host: Host) => Promise<RestoreTraces>,
): Promise<RestoreClaim | undefined> {
    const answers = await Promise.allSettled(hosts.map((host) => traces(host)));
    refuseUnreadableLock(answers);
    return standingClaim(answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : [])));
}

/**
 * Refuses to go on beside somebody who restores.
 * @param takesOver whether a person has said that a process of another machine is dead
 * @throws LockHeldError
 */
export function refuseBeside({ holder, snapshot, since }: RestoreClaim, isDead: IsDead, takesOver: boolean): void {
    const found = parseHolder(holder);
    if (takesOver || (found !== undefined && isDead(found))) return;
    const next = `wait until \`${commandOf({ snapshot })}\` has ended; if that process does not run any more, run again with --take-over`;
    throw new LockHeldError(holder, new Date(since), next);
}

/**
 * For what cannot take over what another command has left half-way.
 * @param except begins commands beside which it is right all the same
 * @throws LockHeldError while etcd may be getting other data: claims stand on the control planes, for no API server answers meanwhile
 */
export async function refuseWhileClaimed<Host>(
    hosts: readonly Host[],
    traces: (host: Host) => Promise<RestoreTraces>,
    except?: string,
): Promise<void> {
    const claim = await claimOnAny(hosts, traces);
    if (claim === undefined || (except !== undefined && commandOf(claim).startsWith(except))) return;
    const next = `wait until \`${commandOf(claim)}\` has ended, and run that again if it broke off`;
    throw new LockHeldError(claim.holder, new Date(claim.since), next);
}

const COMMAND = "quorate ";

/** The command that has written a claim, and goes on when it is run again. */
export function commandOf({ snapshot }: Pick<RestoreClaim, "snapshot">): string {
    return snapshot.startsWith(COMMAND) ? snapshot : `quorate restore ${snapshot}`;
}

/** Where another command has left members half-way. @param own begins what may go on, or whose own refusal says more @throws RefusedError */
export function refuseAfterOther(subject: string, claim: RestoreClaim, own: string): void {
    const command = commandOf(claim);
    if (`${command} `.startsWith(`${own} `)) return;
    throw new RefusedError(subject, [`\`${command}\` broke off`], "run that again first: it goes on");
}

/**
 * Writes a claim onto all control planes, in place of one that broke off if there is any.
 * @throws LockHeldError when somebody was faster; nothing of ours is left then, and what broke off can still be found
 */
export async function claimAll(
    hosts: readonly string[],
    claim: RestoreClaim,
    instead: RestoreClaim | undefined,
    changes: Pick<RestoreChanges, "claim" | "release">,
): Promise<void> {
    const standing = new Map<string, RestoreClaim>();
    try {
        await together(hosts, async (host) => standing.set(host, await changes.claim(host, claim, instead)));
        const other = [...standing.values()].find(({ id, holder }) => id !== claim.id || holder !== claim.holder);
        if (other !== undefined) refuseBeside(other, () => false, false);
    } catch (error) {
        await withdraw(hosts, claim, instead, changes);
        throw error;
    }
}

/** Leaves nothing of a claim under which nothing was done. */
function withdraw(
    hosts: readonly string[],
    claim: RestoreClaim,
    instead: RestoreClaim | undefined,
    changes: Pick<RestoreChanges, "claim" | "release">,
): Promise<void> {
    return together(hosts, (host) =>
        instead === undefined ? changes.release(host, claim) : changes.claim(host, instead, claim),
    ).catch(() => undefined);
}

/** What must never be done to two control planes at the same time. */
export interface OneClaim {
    readonly host: string;
    /** The other control planes. */
    readonly others: readonly string[];
    readonly claim: RestoreClaim;
    readonly instead: RestoreClaim | undefined;
    /** Throws when it is no longer right: others may have changed the cluster since it was looked at. */
    readonly check: () => Promise<void>;
}

/**
 * Claims one control plane alone. Where no API server answers nobody can have the cluster's lock: of two who begin at once at least one
 * finds the other's claim.
 * @throws LockHeldError beside another claim, and what the check throws; nothing of ours is left then
 */
export async function claimOne(
    { host, others, claim, instead, check }: OneClaim,
    changes: Pick<RestoreChanges, "claim" | "release"> & Pick<RestoreReadings, "traces">,
): Promise<void> {
    await claimAll([host], claim, instead, changes);
    try {
        const other = await claimOnAny(others, (name) => changes.traces(name));
        if (other !== undefined) refuseBeside(other, () => false, false);
        await check();
    } catch (error) {
        await withdraw([host], claim, instead, changes);
        throw error;
    }
}
