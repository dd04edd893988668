import type { Io } from "../base/io";

/**
 * For work that is safer to finish than to stop: from now on the first signal is answered, the second one warns, and only
 * the third ends the process.
 * @param work what goes on, as the subject of a sentence
 * @param left what ending at once would leave behind
 */
export function finishAtSignal(io: Io, work: string, left: string): void {
    const say = (line: string) => void io.stderr.write(`quorate: ${line}\n`);
    io.onInterrupt?.(
        () => say(`${work} goes on to its end`),
        () => say(`ending now leaves ${left}; run the same command again to go on`),
    );
}
