import { isCapable } from "./paint";
import { cutTo } from "../base/cutTo";
import { printable } from "../base/printable";
import type { Io } from "../base/io";

/** Shows progress: as one updating line on a terminal, and otherwise as one line per step. */
export interface ProgressLine {
    /** Takes `step: detail` or just `step`, optionally after `HOST: `. */
    report(text: string): void;
    /** Clears the line before something else is printed. */
    end(): void;
}

/** The text before its detail. A single word before a colon is a host, unless it is a verb followed by a number. */
const STEP = /^(\w+ing(?=: \d)|(\S+: )?.*?(?=: |$))/;

export function progressLine({ stderr, environment }: Io): ProgressLine {
    if (isCapable(stderr, environment)) {
        // A line that wraps would leave its first half behind.
        const fitting = (text: string) => cutTo(printable(text), (stderr.columns || 80) - 1);
        const draw = (text: string) => (stderr.draw ?? stderr.write).call(stderr, `\r\u001b[K${text}`);
        return { report: (text) => draw(fitting(text)), end: () => draw("") };
    }
    // Concurrent hosts report the same steps, interleaved.
    const printed = new Set<string>();
    return {
        report(text) {
            const step = STEP.exec(text)?.[0] ?? text;
            if (!printed.has(step)) stderr.write(`quorate: ${printable(step)}\n`);
            printed.add(step);
        },
        end: () => undefined,
    };
}

/** Runs `work` with a progress line, and clears the line afterwards. */
export async function withProgress<T>(io: Io, work: (report: ProgressLine["report"]) => Promise<T>): Promise<T> {
    const line = progressLine(io);
    try {
        return await work((text) => line.report(text));
    } finally {
        line.end();
    }
}
