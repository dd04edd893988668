import type { Duration } from "../../../model/duration";
import { inventoryNodes } from "../../../model/inventory";
import { RefusedError } from "../../base/errors";
import { shortList } from "../../base/shortList";
import { drainedText, type DrainRecord } from "../../ports/drains";
import { isVerified } from "../../ports/power";
import type { Report } from "../../ports/report";
import { activePause, type FailedRepair, pauseText, type UnattendedState } from "../../ports/unattended";
import type { RollingContext } from "../../phases/hostScope";

/** The name under which `quorate status` shows the timer. */
export const REPAIR_SCHEDULE = "repair";

/** Each attempt holds the cluster lock for minutes, so a repair that keeps failing is left to an operator. */
const ATTEMPTS = 3;

type Cluster = Omit<RollingContext, "settings">;

/**
 * The node that an unattended repair considers; the plan then decides whether it may act. It needs only the API, because a timer
 * calls it every minute.
 * @returns undefined if no node is dead
 * @throws RefusedError, PowerError
 */
export async function hostToRepair(cluster: Cluster, downFor: Duration, log: Report): Promise<string | undefined> {
    const { inventory, ports } = cluster;
    const [nodes, drains, state] = await Promise.all([
        ports.nodes.list({ withRequests: false }),
        ports.drains.read(),
        ports.unattended.read(),
        refuseOtherRemediation(cluster),
        warnOfUnverified(cluster, log),
    ]);
    const now = ports.clock.now();
    const known = inventoryNodes(inventory)
        .map(({ name }) => name)
        .filter((name) => !inventory.outOfService?.includes(name));
    const dead = nodes
        .filter(
            ({ name, notReadySince = now }) =>
                known.includes(name) && now.getTime() - notReadySince.getTime() >= downFor.milliseconds,
        )
        .map(({ name }) => name);
    const begun = known.find((name) => drains[name]?.fence?.unattended);
    const host = begun ?? dead.find((name) => !Object.hasOwn(drains, name));
    for (const [name, entry] of Object.entries(drains))
        if (name !== begun && dead.includes(name)) log(`${name} is left as it is: it was ${drainedText(entry)}`);
    if (host === undefined) return void log(`no node in service has been NotReady for ${downFor}`);
    const pause = activePause(state, now);
    const refuse = (found: string, next: string) => new RefusedError("repair", [found], next);
    const entry = drains[host];
    // A host that has recovered without a power cut only has to be returned to service.
    const hasRecovered = entry?.fence?.stage === "declared" && nodes.some(({ name, ready }) => name === host && ready);
    if (entry && attemptsLeft(state, entry) <= 0 && !hasRecovered) {
        const others = dead.filter((name) => !Object.hasOwn(drains, name));
        const waiting = others.length === 0 ? "" : `, so ${shortList(others)} is not repaired either`;
        const next = `fix it and run \`quorate undrain ${host}\`, or keep it out of service with \`quorate fence ${host}\``;
        throw refuse(`the unattended repair of ${host} did not finish${waiting}`, next);
    }
    // A pause prevents a power cut, but not the return of a host whose power has been cut.
    if (
        pause &&
        (entry === undefined || (entry.fence?.stage === "declared" && (await ports.power.status(host)) === "on"))
    )
        throw refuse(
            `${host} needs a repair, but unattended runs are ${pauseText(pause)}`,
            `run \`quorate repair ${host}\``,
        );
    return host;
}

function attemptsLeft({ schedules }: UnattendedState, { runId }: DrainRecord[string]): number {
    const failed = schedules[REPAIR_SCHEDULE]?.blocked?.failedRepair;
    return failed?.fenceId === runId ? failed.attemptsLeft : ATTEMPTS;
}

/** Whether to try again after a repair's run has failed; undefined if it has left the host in service. */
export async function afterFailure(ports: Cluster["ports"], host: string): Promise<FailedRepair | undefined> {
    const [{ [host]: entry }, state, power, responds] = await Promise.all([
        ports.drains.read(),
        ports.unattended.read(),
        ports.power.status(host).catch(() => undefined),
        ports.hosts.bootId(host).then(Boolean, () => false),
    ]);
    if (entry?.fence === undefined) return undefined;
    // If this run has not cut the power, a later one could mistake an operator's power-off for its own.
    const isNotCut = entry.fence.stage === "declared" && power !== "off";
    const isNotBack = entry.fence.stage === "starting" && power === "on" && !responds;
    return { fenceId: entry.runId, attemptsLeft: isNotCut || isNotBack ? 0 : attemptsLeft(state, entry) - 1 };
}

/** Two remediators would each power-cycle the node while the other waits for it. */
async function refuseOtherRemediation({ ports }: Cluster): Promise<void> {
    const { healthChecks } = await ports.nodes.remediators();
    if (healthChecks === "forbidden") {
        const next = "allow these credentials to list nodehealthchecks.remediation.medik8s.io";
        throw new RefusedError("repair", ["could not check whether medik8s remediates nodes"], next);
    }
    const found = healthChecks.map(({ name }) => `NodeHealthCheck ${name} also remediates nodes`);
    if (found.length > 0)
        throw new RefusedError("repair", found, "use only one of them: pause it, or disable this timer");
}

/**
 * Warns about nodes without verified power settings. This also reveals a missing fence agent or options file before a
 * host dies.
 */
async function warnOfUnverified({ inventory, ports }: Cluster, log: Report): Promise<void> {
    const record = await ports.power.read();
    const nodes = inventoryNodes(inventory);
    const verified = await Promise.all(
        nodes.map(async ({ name, power }) => power && isVerified(ports.power, record, name)),
    );
    const unverified = nodes.filter((_, index) => !verified[index]).map(({ name }) => name);
    const next = "set `hosts[].power`, and run `quorate reboot --verify-power`";
    if (unverified.length === nodes.length)
        throw new RefusedError("repair", ["no node has verified power settings"], next);
    if (unverified.length > 0) log(`warning: no verified power settings for ${shortList(unverified)}; ${next}`);
}
