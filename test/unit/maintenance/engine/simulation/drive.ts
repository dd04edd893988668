import assert from "node:assert/strict";
import { HostRunFailed } from "../../../../../maintenance/engine/hostRun";
import { REBOOT } from "../../../../../maintenance/actions/reboot/reboot";
import type { Action } from "../../../../../maintenance/engine/action";
import type { RunPlan } from "../../../../../maintenance/engine/plan";
import type { JournalEntry } from "../../../../../maintenance/engine/journal/journal";
import { hostsIn } from "../../../../../maintenance/engine/journal/runState";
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

/** A run that is refused or fails this often, and finishes no host meanwhile, is stuck. */
const MAX_STALLS = 50;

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
    let [done, stalls] = [0, 0];
    for (let attempt = 0; ; attempt++) {
        let why: string | undefined;
        try {
            const session = await openSession(world, rng, entries, {
                pid: 100 + attempt,
                faultPlan: faultPlans(attempt),
                action,
                settings,
            });
            const outcome = await session.run(plan);
            if (outcome.kind === "finished") return;
            if (outcome.kind === "refused") why = outcome.why;
        } catch (error) {
            const isExpected =
                error instanceof Killed || error instanceof HostRunFailed || /connection refused/.test(String(error));
            if (!isExpected) throw error;
            if (error instanceof HostRunFailed && !(error.cause instanceof Killed)) why = error.message;
        }
        const before = done;
        done = hostsIn(entries, ["done"]).length;
        stalls = done > before ? 0 : stalls + Number(why !== undefined);
        assert.ok(stalls < MAX_STALLS, `the run never finishes: ${why}`);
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
