import { join } from "node:path";
import { appendWholeTo } from "../base/appendWhole";
import { attempt } from "../../model/attempt";
import { systemClock } from "../base/clock";
import type { Io } from "../base/io";
import { type RunReporter, combineReporters } from "../base/runReporter";
import type { Context } from "../phases/hostScope";
import type { LaneEvent } from "../probe/maintenanceEvents";
import type { RequestCounts } from "../probe/requestCounts";
import { type DataFormat, dataLine } from "../report/dataText";
import { isCapable, paintFor } from "../report/paint";
import { countLines } from "../report/runCounts";
import { eventReporter, lineReporter, liveReporter, withoutShortWaits } from "../report/runReporters";
import { emptyView } from "../report/runView";
import { allPhases, sequenceFor, type Sequences } from "./action";
import { lockstepKey, type Plan, subjectOf } from "./plan";

const REDRAW_MILLISECONDS = 500;

export interface DisplayOptions {
    readonly folder: string | undefined;
    /** The format of events on standard output. Without it, they are written only to the run's directory. */
    readonly format: DataFormat | undefined;
    readonly plan: Plan;
    readonly sequences: Sequences<Context>;
    /** Only a rolling run has a live table and events on standard output. Other runs print their result there. */
    readonly isRolling: boolean;
    /** Every wait gets its lines, as in the run's log. */
    readonly verbose?: boolean | undefined;
}

/**
 * Shows a run: as a table on a terminal and as lines elsewhere, with events on standard output. The run's directory
 * always gets the events and the lines, so closing the terminal loses nothing.
 */
export interface Display {
    readonly reporter: RunReporter;
    /** Writes an observed change in the cluster as an event. */
    lane(event: LaneEvent): void;
    /** Shows what the prober has counted so far. */
    counts(counts: RequestCounts): void;
    /** Writes to the run's log only. */
    readonly log: (line: string) => void;
    close(): void;
}

export function openDisplay(options: DisplayOptions, io: Io): Display {
    const { folder, format, isRolling } = options;
    const write = (event: object) => {
        record(folder, "events.ndjson", dataLine(event, "json"));
        if (isRolling && format !== undefined) io.stdout.write(dataLine(event, format));
    };
    const lane = (event: LaneEvent) => write({ ...event, time: new Date(event.time).toISOString() });
    const log = lineReporter((text) => record(folder, "run.log", `${new Date().toISOString()} ${text}`));
    const shown = isRolling && isCapable(io.stderr, io.environment) ? openTable(options, io) : openLines(options, io);
    const start = systemClock.monotonic();
    const printCounts = countLines((line) => combineReporters(shown.counts ? [log] : [log, shown.reporter]).line(line));
    return {
        reporter: combineReporters([eventReporter(write), log, shown.reporter]),
        lane,
        counts(counts) {
            shown.counts?.(counts);
            printCounts(systemClock.monotonic() - start, counts);
        },
        log: (line) => log.line(line),
        close: shown.close,
    };
}

/** A display without `counts` gets the request counts as plain lines. */
type BasicDisplay = Pick<Display, "reporter" | "close"> & Partial<Pick<Display, "counts">>;

function openLines({ isRolling, verbose }: DisplayOptions, { stderr }: Io): BasicDisplay {
    const lines = lineReporter((text) => stderr.write(text));
    if (verbose || !isRolling) return { reporter: lines, close: () => undefined };
    const [reporter, printDue] = withoutShortWaits(lines, systemClock);
    const timer = setInterval(printDue, REDRAW_MILLISECONDS).unref();
    return { reporter, close: () => clearInterval(timer) };
}

function openTable({ plan, sequences }: DisplayOptions, { stderr, environment }: Io): BasicDisplay {
    const rows = plan.steps.flatMap((step, index) =>
        (step.hosts.length > 0 ? step.hosts : [subjectOf(lockstepKey(step))]).map((host) => ({
            host,
            role: step.role ?? "",
            step: index,
            phases: allPhases(sequenceFor(sequences, step)).length,
        })),
    );
    const live = liveReporter(emptyView(rows), stderr, paintFor(stderr, environment), systemClock);
    const timer = setInterval(() => live.draw(), REDRAW_MILLISECONDS);
    const close = () => {
        clearInterval(timer);
        live.draw();
    };
    return { reporter: live, counts: (counts) => live.counts(counts), close };
}

/**
 * Best effort: on a full disk, the log has a gap. A resume needs only the journal, and nothing is changed unless that
 * is written.
 */
export function record(folder: string | undefined, file: string, text: string): void {
    if (folder !== undefined) attempt(() => appendWholeTo(join(folder, file), text));
}
