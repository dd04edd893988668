import type { Duration } from "../../model/duration";
import { median } from "../create/statistics";
import { spreadText, table } from "../table";
import type { Figures } from "./figures";
import {
    METRICS,
    type Metric,
    type Round,
    STATEFUL_METRICS,
    STATEFUL_TARGET_RATIO,
    TARGET_RATIO,
    WITHOUT_BALANCERS,
    measuredWays,
    restOf,
    runsOf,
    spreadOf,
} from "./results";
import { WAYS, type WayName } from "./ways";

/** The pause between two hosts in the published loop that way (a) follows, in seconds. */
const ARTICLE_PAUSE_SECONDS = 300;

interface Settings {
    readonly pause: Duration;
    /** The rebooted hosts, if they were the same for every method. */
    readonly hosts?: readonly string[] | undefined;
}

/** The results as text. With several rounds, a cell has the median, then the minimum and maximum. */
export function renderReport(rounds: readonly Round[], settings: Settings): string {
    const ways = measuredWays(rounds);
    const quorate = runsOf(rounds, "d");
    const parts = [
        renderTable(rounds, ways),
        renderNotes(settings, ways),
        ...(quorate.length === 0 ? [] : [renderWithoutBalancers(quorate), renderRest(quorate), renderVerdict(quorate)]),
        renderStatefulVerdict(runsOf(rounds, "c"), quorate),
        ...renderInvalid(rounds, ways),
    ];
    return parts.filter((part) => part !== "").join("\n\n");
}

function renderTable(rounds: readonly Round[], ways: readonly WayName[]): string {
    const head = ["", ...ways.map((way) => `(${way}) ${WAYS[way].title}`)];
    const isStateful = ways.some((way) => runsOf(rounds, way).some(({ stateful }) => stateful));
    const metrics = isStateful ? [...METRICS, ...STATEFUL_METRICS] : METRICS;
    const rows = metrics.map((metric) => [metric.title, ...ways.map((way) => cell(metric, runsOf(rounds, way)))]);
    const count = rounds.length === 1 ? "1 round" : `${rounds.length} rounds: median (smallest to largest)`;
    return `${count}\n${table(head, rows)}`;
}

function renderNotes({ pause, hosts }: Settings, ways: readonly WayName[]): string {
    const notes: readonly (readonly [readonly WayName[], string])[] = [
        hosts
            ? [ways, `Every way reboots ${hosts.join(", ")}.`]
            : [
                  ["a", "b", "c"],
                  "(a) to (c) reboot the 6 Kubernetes nodes and leave the load balancers alone; (d) reboots all 8 hosts.",
              ],
        [
            ["a", "b"],
            `(a), (b): 30s after each reboot, and ${pause} of pause between hosts, the article's is ${ARTICLE_PAUSE_SECONDS}s.`,
        ],
        [["c", "d"], "(c), (d): no fixed pause."],
        [["d"], "Only (d) restores the spread of pods. That counts as overhead, and its moves as pods moved twice."],
        [
            ways,
            "web has a PDB and a preStop hook; ordinary has neither. Both are measured in the same run, over HTTPS. With --slow, slow has a PDB of one, needs 15 s to start, and gets no requests.",
        ],
    ];
    const shown = notes.filter(([about]) => about.some((way) => ways.includes(way))).map(([, text]) => text);
    return [...shown, "Requests are counted until the cluster is whole again; wall time ends with the work."].join(
        "\n",
    );
}

function renderWithoutBalancers(runs: readonly Figures[]): string {
    if (runs.every(({ withoutBalancers }) => withoutBalancers === undefined)) return "";
    const rows = WITHOUT_BALANCERS.map((metric) => [metric.title, cell(metric, runs)]);
    return `(d) without the load balancers' turns\n${table(["", "(d)"], rows)}`;
}

function renderRest(runs: readonly Figures[]): string {
    const rows = restOf(runs).map(({ phase, seconds }) => [phase, seconds.toFixed(1)]);
    const which = runs.length === 1 ? "" : ", medians";
    return `(d): where the overhead goes, summed over hosts${which}\n${table(["phase", "seconds"], rows)}`;
}

function renderVerdict(runs: readonly Figures[]): string {
    if (runs[0]?.stateful) return "The waits for the database count as overhead.";
    const metric: Metric = { title: "", of: ({ time }) => time.ratio, digits: 2 };
    const ratio = spreadOf(metric, runs)?.median;
    if (ratio === undefined) return "(d): nothing was rebooted, so there is no overhead ratio.";
    const verdict = ratio <= TARGET_RATIO ? "met" : "missed";
    return `(d): overhead ratio ${ratio.toFixed(2)}, target at most ${TARGET_RATIO}: ${verdict}`;
}

function renderStatefulVerdict(loop: readonly Figures[], quorate: readonly Figures[]): string {
    if (!loop[0]?.stateful || quorate.length === 0) return "";
    const wall = (runs: readonly Figures[]): number => median(runs.map(({ time }) => time.wall));
    const switchovers = (runs: readonly Figures[]): number => median(runs.map((run) => run.stateful?.switchovers ?? 0));
    const verdict = (isMet: boolean): string => (isMet ? "met" : "missed");
    const ratio = wall(quorate) / wall(loop);
    return [
        `(d): no acknowledged row lost: ${verdict(quorate.every(({ stateful }) => stateful?.lost === 0))}`,
        `(d): no more switchovers than (c): ${verdict(switchovers(quorate) <= switchovers(loop))}`,
        `(d): ${ratio.toFixed(2)} times the wall time of (c), target at most ${STATEFUL_TARGET_RATIO}: ${verdict(ratio <= STATEFUL_TARGET_RATIO)}`,
    ].join("\n");
}

/** The inconclusive runs, with the prober's reasons. */
function renderInvalid(rounds: readonly Round[], ways: readonly WayName[]): string[] {
    const lines = rounds.flatMap((round, index) =>
        ways.flatMap((way) =>
            (round[way]?.invalid ?? []).map((why) => `round ${index + 1}, (${way}) proves nothing: ${why}`),
        ),
    );
    return lines.length === 0 ? [] : [lines.join("\n")];
}

function cell({ of, digits }: Metric, runs: readonly Figures[]): string {
    return spreadText(
        runs.map(of).filter((value) => value !== null),
        digits,
    );
}
