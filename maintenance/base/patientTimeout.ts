/** A timer that is later than this belongs to a process that was stopped, or slept. */
const STOPPED_MILLISECONDS = 1000;
/** For what has come meanwhile to be read. */
const HEARING_MILLISECONDS = 5000;
/** Node.js fires a longer timer at once. */
const LONGEST_MILLISECONDS = 2 ** 31 - 1;

/**
 * A time-out for an answer. Timers come before what was received when a process goes on after it was stopped: an answer that has
 * arrived meanwhile is heard first.
 * @returns a function that ends it
 */
export function patientTimeout(late: () => void, milliseconds: number): () => void {
    const delay = Math.min(milliseconds, LONGEST_MILLISECONDS);
    const due = performance.now() + delay;
    let timer = setTimeout(() => {
        if (performance.now() - due < STOPPED_MILLISECONDS) late();
        else timer = setTimeout(late, HEARING_MILLISECONDS);
    }, delay);
    return () => clearTimeout(timer);
}
