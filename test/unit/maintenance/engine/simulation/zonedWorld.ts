import { baselineOf } from "../../../../../maintenance/ports/runBaseline";
import type { JournalEntry } from "../../../../../maintenance/engine/journal/journal";
import { Duration } from "../../../../../model/duration";
import { inventoryWithWorkers } from "../../../../fakes/largeCluster";
import { eventPause } from "./eventClock";
import { random } from "./random";
import { type RookDelays, SimRook } from "./simRook";
import { openSession, planAll, SETTINGS } from "./simSession";
import { idleWorld, type World } from "./world";

/** The default timeouts of `quorate reboot`. */
export const ZONED_SETTINGS = {
    ...SETTINGS,
    baseline: baselineOf([]),
    deadlines: {
        sessions: Duration.parse("30s"),
        drain: Duration.parse("5m"),
        volumes: Duration.parse("2m"),
        boot: Duration.parse("10m"),
        ready: Duration.parse("5m"),
    },
};

/** The sample cluster on a discrete-event clock. Its workers have the labels of the zones a, b, c, a, b, c and so on. */
export function zonedWorld(workers: number): World {
    const world = idleWorld(inventoryWithWorkers(workers));
    world.pause = eventPause(world);
    world.bootMilliseconds = 60_000;
    for (let index = 0; index < workers; index++) world.hosts.get(`w${index + 1}`)!.zone = "abc"[index % 3]!;
    return world;
}

/** The batches of workers that a journal has started, in order. */
export function startedBatches(entries: readonly JournalEntry[]): string[][] {
    const batches = [new Set<string>()];
    for (const entry of entries) {
        if (entry.kind !== "host" || !entry.host.startsWith("w")) continue;
        if (entry.state === "away") batches.at(-1)!.add(entry.host);
        else if (entry.state === "done") batches.push(new Set());
    }
    return batches.filter(({ size }) => size > 0).map((batch) => [...batch]);
}

/** A large cluster with storage. */
export const LARGE_REBOOT = { workers: 300, batch: 25, boot: Duration.parse("5m"), deployments: 150, replicas: 4 };

/**
 * Reboots the workers of {@link LARGE_REBOOT}, each with an OSD and two other pods.
 * @returns the simulated time, also as a ratio to one worker and then full batches that only boot
 */
export async function rebootLargeCluster(rook: RookDelays, rebuildMilliseconds: number) {
    const { workers, batch, boot, deployments, replicas } = LARGE_REBOOT;
    const world = Object.assign(zonedWorld(workers), { bootMilliseconds: boot.milliseconds, rebuildMilliseconds });
    world.rook = new SimRook(world, (worker) => world.hosts.get(worker)!.zone!, rook);
    const rng = random(1);
    for (let index = 0; index < deployments * replicas; index++) {
        const [uid, owner, node] = [`pod${index}`, `app${index % deployments}`, `w${rng.between(1, workers)}`];
        world.pods.set(uid, { uid, owner, node, storage: false, readyAt: 0 });
    }
    const start = world.now;
    const all = await planAll(world, rng, batch);
    const plan = { ...all, steps: all.steps.filter(({ role }) => role === "worker") };
    const entries: JournalEntry[] = [];
    const outcome = await (await openSession(world, rng, entries, { pid: 1, settings: ZONED_SETTINGS })).run(plan);
    const milliseconds = world.now - start;
    const ratio = milliseconds / ((1 + workers / batch) * boot.milliseconds);
    return { world, plan, outcome, batches: startedBatches(entries), milliseconds, ratio };
}
