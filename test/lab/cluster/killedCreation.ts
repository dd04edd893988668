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

/** So many must meet an `up` that still runs; others do not count. */
const KILLS = 30;
const MOST_TRIES = 2 * KILLS;
const EARLIEST_SECONDS = 0.2;
/** The latest moment, as a share of an undisturbed creation: with a longer one few kills are left that find something to break. */
const LATEST_SHARE = 0.4;
const SHOWN = 30;

/** A seed makes the same moments again: QUORATE_KILL_SEED=N npm run test:long -- interrupted --grep thirty */
const SEED = Number(process.env["QUORATE_KILL_SEED"] ?? randomInt(2 ** 31));

/** What `pulumi cancel` may fail with: the `up` has left no lock. */
const NOTHING_TO_CANCEL = /nothing to cancel|no (running )?update|not found/i;

interface Kill {
    /** How long the `up` took that had ended by itself before; undefined when it still ran. */
    readonly ended?: number;
    /** What was done to it, in words. */
    readonly what: string;
}

interface Likeness {
    readonly files: readonly string[];
    readonly objects: readonly string[];
    readonly members: readonly string[];
}

/** Creates a prepared cluster twice on the same hosts, undisturbed and killed thirty times, and compares the results. */
export function killedCreationCases(lab: ClusterLab): void {
    let undisturbed: Likeness;
    let seconds: number;

    it("is looked at undisturbed first", async () => {
        ({ seconds } = await applied(lab));
        undisturbed = await likeness(lab);
        console.log(
            `      made in ${seconds.toFixed(1)} s: ${undisturbed.files.length} files, ${undisturbed.objects.length} objects`,
        );
    });

    it("ends, after one more pulumi up, in the same cluster: files on hosts, members, objects", async () => {
        await startOver(lab);
        console.log(`      seed ${SEED}`);
        const kills: Kill[] = [];
        const hits = () => kills.filter(({ ended }) => ended === undefined).length;
        // Once all is made an `up` is short, and the next ones are as short as that.
        let latest = LATEST_SHARE * seconds;
        while (hits() < KILLS && kills.length < MOST_TRIES) {
            const kill = await killedOnce(kills.length, latest);
            kills.push(kill);
            latest = Math.min(latest, kill.ended ?? latest);
        }
        const told = kills.map(({ what }) => what).join(", ");
        console.log(`      ${told}`);
        assert.equal(hits(), KILLS, `so many met an up that ran: ${told}`);
        await applied(lab);
        const { status, stdout, stderr } = await lab.pulumi("preview", "--expect-no-changes");
        assert.equal(status, 0, stderr + stdout);
        const killed = await likeness(lab);
        for (const part of ["members", "files", "objects"] as const) {
            const lines = difference(undisturbed[part], killed[part]);
            assert.deepEqual(lines.slice(0, SHOWN), [], `${lines.length} ${part} differ`);
        }
    });

    /** One `up` that is ended at a random moment. */
    async function killedOnce(count: number, latest: number): Promise<Kill> {
        const random = (stream: string) => seeded(SEED, stream, count);
        const wait = EARLIEST_SECONDS + random("moment") * (latest - EARLIEST_SECONDS);
        const end = random("signal") < 0.7 ? crash : interrupt;
        const started = performance.now();
        const up = lab.startUp();
        // Both pipes have to be read, or it stands still.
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
        const said = cancelled.stdout + cancelled.stderr;
        if (cancelled.status !== 0) assert.match(said, NOTHING_TO_CANCEL);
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
