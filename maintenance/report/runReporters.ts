import { stripVTControlCharacters } from "node:util";
import stringWidth from "string-width";
import type { Clock } from "../base/clock";
import type { Output } from "../base/io";
import { combineReporters, type RunReporter } from "../base/runReporter";
import { cutTo } from "../base/cutTo";
import { printable } from "../base/printable";
import type { RequestCounts } from "../probe/requestCounts";
import type { Paint } from "./paint";
import { countsText, isOverBudget } from "./runCounts";
import { runTable } from "./runTable";
import { type RunView, withEnd, withEvent, withNote } from "./runView";

/** The prober reports its counts once a second. */
const STALE_MILLISECONDS = 5000;

/** One plain line for everything that happens: logs, pipes, and terminals that cannot move their cursor. */
export function lineReporter(write: Output["write"]): RunReporter {
    const line = (text: string) => void write(`${printable(text)}\n`);
    return {
        event({ host, phase, state, detail }) {
            if (state === "started") line(`${host}: ${phase}: ${detail}`);
            if (state === "failed") line(`${host}: ${phase} failed${detail && `: ${detail}`}`);
        },
        observed: (host, text) => line(`${host}: waiting: ${text}`),
        hostEnded: (host, how, why) =>
            line([host, how === "put-back" ? "rolled back" : how, why].filter(Boolean).join(": ")),
        line: (text) => line(`quorate: ${text}`),
        warn: (text) => line(`quorate: warning: ${text}`),
    };
}

/** How long a phase waits before that is worth a line, and then another. In milliseconds. */
const WAIT_LINE = { first: 30_000, next: 60_000 };

/** Passes on only the waits that last. @returns the reporter, and a function to call every few seconds */
export function withoutShortWaits(reporter: RunReporter, clock: Clock): [RunReporter, () => void] {
    const waits = new Map<string, { due: number; text?: string }>();
    const printDue = (): void => {
        for (const [host, wait] of waits) {
            if (wait.text === undefined || clock.monotonic() < wait.due) continue;
            reporter.observed(host, wait.text);
            waits.set(host, { due: clock.monotonic() + WAIT_LINE.next });
        }
    };
    const event: RunReporter["event"] = (event) => (waits.delete(event.host), reporter.event(event));
    const observed: RunReporter["observed"] = (host, text) => {
        waits.set(host, { due: waits.get(host)?.due ?? clock.monotonic() + WAIT_LINE.first, text });
        printDue();
    };
    return [{ ...reporter, event, observed }, printDue];
}

/** Writes only the events, as data, for scripts and the prober. */
export function eventReporter(write: (event: object) => unknown): RunReporter {
    return {
        ...combineReporters([]),
        event: ({ time, host, phase, purpose, state, detail, downtime }) =>
            void write({ time, host, phase, purpose, state, detail, ...(downtime && { downtime }) }),
    };
}

/** A table that is redrawn in place, while log lines scroll above it. */
export interface LiveReporter extends RunReporter {
    /** Redraws the table. Called a few times a second. */
    draw(): void;
    /** Updates the request counts in the last line. */
    counts(counts: RequestCounts): void;
}

/** @param view every host of the run, in its initial state */
export function liveReporter(view: RunView, terminal: Output, paint: Paint, clock: Clock): LiveReporter {
    let current = view;
    let drawn: string[] = [];
    const start = clock.monotonic();
    let latest: { readonly counts: RequestCounts; readonly at: number } | undefined;
    const lastLine = (columns: number) => {
        const [now, counts] = [clock.monotonic(), latest?.counts];
        const isStale = latest !== undefined && now - latest.at > STALE_MILLISECONDS;
        const text = countsText(now - start, counts) + (isStale ? "; the prober does not report" : "");
        const line = cutTo(`  ${text}`, columns - 1);
        if (counts && isOverBudget(counts)) return paint.bad(line);
        return isStale || counts?.failed ? paint.warn(line) : line;
    };
    const draw = (above = "") => {
        // Nothing is drawn while the terminal is blocked, as after Ctrl-S.
        if (above === "" && terminal.writableLength) return;
        // Without a size, as behind some serial lines, it is 0 or undefined.
        const [columns, rows] = [terminal.columns || 80, terminal.rows || 24];
        const size = { columns, rows: Math.max(3, rows - 2) };
        const lines = [...runTable(current, clock.now().getTime(), paint, size), lastLine(columns)];
        const drawRaw = (text: string) => (terminal.draw ?? terminal.write).call(terminal, text);
        // A line is a message like any other, so it goes through `write`.
        if (above !== "") {
            drawRaw(clear(drawn, columns));
            terminal.write(above);
            drawn = [];
        }
        drawRaw(`${clear(drawn, columns)}${lines.join("\n")}\n`);
        drawn = lines.map(stripVTControlCharacters);
    };
    return {
        event: (event) => void (current = withEvent(current, event)),
        observed: (host, line) => void (current = withNote(current, host, line)),
        hostEnded: (host, how, why) => void (current = withEnd(current, host, how, why, clock.now().getTime())),
        line: (text) => draw(`quorate: ${printable(text)}\n`),
        warn: (text) => draw(`${paint.warn("warning")}: ${printable(text)}\n`),
        draw: () => draw(),
        counts: (counts) => void (latest = { counts, at: clock.monotonic() }),
    };
}

/** Erases the table and anything typed below it, allowing for lines that a narrowed window has wrapped. */
function clear(drawn: readonly string[], columns: number): string {
    const rows = drawn.reduce((sum, line) => sum + Math.max(1, Math.ceil(stringWidth(line) / columns)), 0);
    return rows === 0 ? "" : `\r\u001b[${rows}A\u001b[J`;
}
