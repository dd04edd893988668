import { HostRunFailed } from "../../../../../maintenance/engine/hostRun";
import { REBOOT } from "../../../../../maintenance/actions/reboot/reboot";
import type { Action } from "../../../../../maintenance/engine/action";
import type { RunPlan } from "../../../../../maintenance/engine/plan";
import type { JournalEntry } from "../../../../../maintenance/engine/journal/journal";
import type { DisruptionSettings } from "../../../../../maintenance/phases/hostScope";
import type { Random } from "./random";
import { Killed, openSession, type FaultPlan } from "./simSession";
import type { World } from "./world";

/** Repeats a test with the seeds 1, 2, 3 ..., and names the one that fails. */
export function eachSeed(title: string, runs: number, test: (seed: number) => Promise<void>): void {
    it(`${title} (${runs} clusters)`, async function () {
        this.timeout(0);
        for (let seed = 1; seed <= runs; seed++) {
            try {
                await test(seed);
            } catch (error) {
                throw new Error(`seed ${seed}: ${(error as Error).message}`, { cause: error });
            }
        }
    });
}

interface Drive {
    readonly plan: RunPlan;
    readonly entries?: JournalEntry[];
    readonly faultPlans: (attempt: number) => FaultPlan;
    /** Default: a reboot. */
    readonly action?: Action;
    readonly settings?: DisruptionSettings;
    /** Whether an operator fixes stuck hosts between two quorate processes. Default: true. */
    readonly repairs?: boolean;
    /** Called between two quorate processes. */
    readonly betweenAttempts?: () => void;
}

/** Starts quorate processes one at a time, each killed as `faultPlans` specifies, until the run has finished. */
export async function runToCompletion(
    world: World,
    rng: Random,
    { plan, entries = [], faultPlans, betweenAttempts, action = REBOOT, settings, repairs = true }: Drive,
): Promise<void> {
    for (let attempt = 0; ; attempt++) {
        try {
            const session = await openSession(world, rng, entries, {
                pid: 100 + attempt,
                faultPlan: faultPlans(attempt),
                action,
                settings,
            });
            if ((await session.run(plan)).kind === "finished") return;
        } catch (error) {
            const isExpected =
                error instanceof Killed || error instanceof HostRunFailed || /connection refused/.test(String(error));
            if (!isExpected) throw error;
        }
        if (repairs) repairHosts(world);
        betweenAttempts?.();
    }
}

/** Simulates an operator who repairs the stuck hosts between two attempts. */
export function repairHosts(world: World): void {
    world.now += 1000;
    for (const host of world.hosts.values()) {
        host.trouble = "none";
        if (host.upAt === Infinity) host.upAt = world.now;
        if (host.readyAt === Infinity) host.readyAt = world.now;
        if (host.ingressReadyAt === Infinity) host.ingressReadyAt = world.now;
    }
}
