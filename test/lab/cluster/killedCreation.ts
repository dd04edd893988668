import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import { seeded } from "../../../maintenance/probe/seeded";
import type { ClusterLab } from "../clusterLab";
import { crash, interrupt } from "../killed";
import { difference } from "../likeness/canonical";
import { clusterObjects } from "../likeness/clusterObjects";
import { hostFiles } from "../likeness/hostFiles";
import { applied } from "../preparedCluster";
import { memberNames } from "./changed";
import { healthy } from "./healthy";
import { startOver } from "./interrupted";
import { HOSTS } from "./traces";

/** Only kills that hit a running `up` count. */
const KILLS = 30;
const MOST_TRIES = 2 * KILLS;
const EARLIEST_SECONDS = 0.2;
/**
 * The latest time of a kill, as a share of an undisturbed creation. With a higher value, the cluster is complete after
 * a few kills.
 */
const LATEST_SHARE = 0.4;
const SHOWN = 30;

/** To repeat the kill times, pass the seed: QUORATE_KILL_SEED=N npm run test:long -- interrupted --grep thirty */
const SEED = Number(process.env["QUORATE_KILL_SEED"] ?? randomInt(2 ** 31));

/** The error of `pulumi cancel` if the `up` has left no lock. */
const NOTHING_TO_CANCEL = /nothing to cancel|no (running )?update|not found/i;

interface Kill {
    /** The duration of an `up` that finished before the kill; undefined if it was still running. */
    readonly ended?: number;
    /** A description of the kill. */
    readonly what: string;
}

interface Likeness {
    readonly files: readonly string[];
    readonly objects: readonly string[];
    readonly members: readonly string[];
}

/**
 * Creates a prepared cluster twice on the same hosts, undisturbed and killed thirty times during `pulumi up`, and
 * compares the results.
 */
export function killedCreationCases(lab: ClusterLab): void {
    let undisturbed: Likeness;
    let seconds: number;

    it("is first created without a kill, for comparison", async () => {
        ({ seconds } = await applied(lab));
        undisturbed = await likeness(lab);
        console.log(
            `      made in ${seconds.toFixed(1)} s: ${undisturbed.files.length} files, ${undisturbed.objects.length} objects`,
        );
    });

    it("converges to the same cluster after one more pulumi up: files on hosts, members, objects", async () => {
        await startOver(lab);
        console.log(`      seed ${SEED}`);
        const kills: Kill[] = [];
        const hits = () => kills.filter(({ ended }) => ended === undefined).length;
        // Once everything is created, each further `up` is as short as this one.
        let latest = LATEST_SHARE * seconds;
        while (hits() < KILLS && kills.length < MOST_TRIES) {
            const kill = await killedOnce(kills.length, latest);
            kills.push(kill);
            latest = Math.min(latest, kill.ended ?? latest);
        }
        const killSummary = kills.map(({ what }) => what).join(", ");
        console.log(`      ${killSummary}`);
        assert.equal(hits(), KILLS, `so many met an up that ran: ${killSummary}`);
        await applied(lab);
        const { status, stdout, stderr } = await lab.pulumi("preview", "--expect-no-changes");
        assert.equal(status, 0, stderr + stdout);
        const killed = await likeness(lab);
        for (const part of ["members", "files", "objects"] as const) {
            const lines = difference(undisturbed[part], killed[part]);
            assert.deepEqual(lines.slice(0, SHOWN), [], `${lines.length} ${part} differ`);
        }
    });

    /** Runs `up`, and kills it at a random time. */
    async function killedOnce(count: number, latest: number): Promise<Kill> {
        const random = (stream: string) => seeded(SEED, stream, count);
        const wait = EARLIEST_SECONDS + random("moment") * (latest - EARLIEST_SECONDS);
        const end = random("signal") < 0.7 ? crash : interrupt;
        const started = performance.now();
        const up = lab.startUp();
        // Both pipes must be read, or the process blocks.
        for (const stream of [up.stdout, up.stderr]) stream?.resume();
        await Promise.race([once(up, "exit"), pause(wait * 1000)]);
        const took = (performance.now() - started) / 1000;
        const alive = up.exitCode === null && up.signalCode === null;
        const what = alive
            ? end === crash
                ? "killed"
                : "interrupted"
            : `had ended with ${up.exitCode ?? up.signalCode}`;
        await end(up);
        const cancelled = await lab.pulumi("cancel", "--yes");
        const output = cancelled.stdout + cancelled.stderr;
        if (cancelled.status !== 0) assert.match(output, NOTHING_TO_CANCEL);
        return { ...(!alive && { ended: took }), what: `${what} after ${took.toFixed(1)} s` };
    }
}

async function likeness(lab: ClusterLab): Promise<Likeness> {
    await healthy(lab);
    return {
        files: HOSTS.flatMap((host) => hostFiles(lab, host)),
        objects: await clusterObjects(lab),
        members: await memberNames(lab),
    };
}
