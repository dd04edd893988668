import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { setTimeout as pause } from "node:timers/promises";
import type { ProbeReport } from "../../../maintenance/probe/reportShape";
import { type ClusterLab, COLD_BUILD_MS } from "../clusterLab";
import { APPLICATION, PATIENT, probeDuring } from "../probing";
import { type Attack, attack, ensureVegeta, type VegetaResults } from "../vegeta";

/** Requests per second on each kind of connection, as in `APPLICATION`. */
const RATE = 25;
const SECONDS = 60;
const OUTAGE_SECONDS = 20;
const BALANCERS = ["lb1", "lb2"];
const CONNECTIONS = ["new", "reused"] as const;
/**
 * Both tools send one request in each interval, ours with up to 40 % jitter. So their counts may differ by one at each
 * end of an outage.
 */
const EDGES = 4;

/** Refuses new connections to the application and resets existing ones, except the load balancer's health checks. */
const BREAK = [
    "nft add table inet outage",
    "nft add chain inet outage input '{ type filter hook input priority -10; }'",
    "nft add rule inet outage input iifname != lo tcp dport 80 reject with tcp reset",
].join(" && ");
const MEND = "nft delete table inet outage";

/** Starves the prober with this many high-priority busy loops on its only core, for at most this long. */
const LOOPS = 30;
const BUSY_SECONDS = 30;

/** Test cases that compare `quorate probe` with the load generator vegeta. They leave the cluster unchanged. */
export function loadGeneratorCases(lab: ClusterLab): void {
    let program: string;

    before(async function () {
        this.timeout(COLD_BUILD_MS);
        program = await ensureVegeta();
    });

    /** Runs both tools for the same minute, during a disturbance. */
    async function runBothTools(
        name: string,
        options: readonly string[],
        work: (prober: ChildProcess) => Promise<void>,
    ) {
        const seen = new Map<Attack["connection"], VegetaResults>();
        const { report, output } = await probeDuring(
            lab,
            name,
            async (prober) => {
                const attacks = CONNECTIONS.map(async (connection) => {
                    seen.set(connection, await attack(lab, program, { rate: RATE, connection, seconds: SECONDS }));
                });
                await Promise.all([...attacks, work(prober)]);
            },
            [...APPLICATION, "--no-api", ...options],
        );
        console.log(`      ${output.trimEnd().split("\n").slice(-1).join("")}`);
        return CONNECTIONS.map((connection) => ({ connection, report, ...compared(report, connection, seen) }));
    }

    /** Makes the application unavailable in the middle of the measurement. */
    async function outage(): Promise<void> {
        await pause(((SECONDS - OUTAGE_SECONDS) / 2) * 1000);
        await Promise.all(BALANCERS.map((host) => lab.on(host, BREAK)));
        await pause(OUTAGE_SECONDS * 1000);
        await Promise.all(BALANCERS.map((host) => lab.on(host, MEND)));
    }

    /** Starves the prober of CPU in the middle of the measurement, for longer than the outage. */
    async function starve({ pid }: ChildProcess): Promise<void> {
        await pause(((SECONDS - BUSY_SECONDS) / 2) * 1000);
        const pinned = await lab.program("taskset", "--all-tasks", "--cpu-list", "--pid", "0", String(pid));
        assert.equal(pinned.status, 0, pinned.stderr);
        await Promise.all(Array.from({ length: LOOPS }, () => lab.program(...busyLoop())));
    }

    it("count the same failures of an outage, on new and on keep-alive connections", async () => {
        const results = await runBothTools("outage", PATIENT, outage);
        for (const { connection, ours, theirs, tolerance } of results) {
            console.log(`      ${connection}: ${ours} failed here, ${theirs} there; they may differ by ${tolerance}`);
            assert.ok(theirs > 0.9 * RATE * OUTAGE_SECONDS, `${theirs} failures: there was no outage`);
            assert.ok(Math.abs(ours - theirs) <= tolerance, `${ours} and ${theirs} failed, tolerance ${tolerance}`);
        }
    });

    it("agree that the cluster serves while only the prober is starved, which it reports", async () => {
        const results = await runBothTools("starved", [], starve);
        for (const { connection, ours, theirs, tolerance, report } of results) {
            console.log(`      ${connection}: ${ours} failed here, ${theirs} there; ${describeReport(report)}`);
            // vegeta saw no failure, so the prober must report none.
            assert.ok(ours <= (theirs === 0 ? 0 : theirs + tolerance), `${ours} and ${theirs} failed`);
            assert.ok(report.stalls.length > 0, "the prober was not starved");
        }
    });

    // The prober may be stalled for the whole outage, and then misses it.
    it("report no successful request in an outage that occurs while the prober is starved", async () => {
        const results = await runBothTools("starved-outage", [], async (prober) => {
            await Promise.all([starve(prober), outage()]);
        });
        for (const { connection, ours, notJudged, theirs, report } of results) {
            const ourCounts = `${ours} failed and ${notJudged} were not judged here`;
            console.log(`      ${connection}: ${ourCounts}, ${theirs} failed there; ${describeReport(report)}`);
            assert.ok(report.stalls.length > 0, "the prober was not starved");
            assert.ok(theirs > 0.5 * RATE * OUTAGE_SECONDS, `${theirs} failures: there was no outage`);
            assert.ok(
                ours <= theirs + EDGES,
                `${ourCounts}: it blames the cluster for more than the ${theirs} that failed`,
            );
            assert.ok(
                ours + notJudged >= theirs - EDGES,
                `${ourCounts}: it calls some of the ${theirs} that failed good`,
            );
            assert.notEqual(report.verdict, "within budget");
        }
    });
}

/**
 * Compares the two tools' counts, with a tolerance: late or inconclusive requests may fall on either side of the
 * outage's start or end.
 */
function compared(
    report: ProbeReport,
    connection: Attack["connection"],
    seen: ReadonlyMap<Attack["connection"], VegetaResults>,
): { readonly ours: number; readonly notJudged: number; readonly theirs: number; readonly tolerance: number } {
    const target = report.targets.find(({ name }) => name === `ingress/${connection}`);
    const { failed: theirs, lag } = seen.get(connection)!;
    const late = RATE * (report.sendLag.max / 1000 + lag);
    const { failed: ours, notJudged } = target!;
    return { ours, notJudged, theirs, tolerance: Math.ceil(EDGES + late + notJudged) };
}

function busyLoop(): string[] {
    const first = ["nice", "--adjustment=-20", "taskset", "--cpu-list", "0"];
    return ["sh", "-c", `${first.join(" ")} timeout ${BUSY_SECONDS} sh -c 'while :; do :; done' || true`];
}

function describeReport({ stalls, targets, verdict }: ProbeReport): string {
    const longest = Math.max(0, ...stalls.map(({ milliseconds }) => milliseconds));
    const inconclusive = targets.reduce((sum, target) => sum + target.notJudged, 0);
    return `${stalls.length} standstills, ${longest} ms at most, ${inconclusive} not judged: ${verdict}`;
}
