/** If a timer fires this late, the process was stopped or the machine was suspended. */
const STOPPED_MILLISECONDS = 1000;
/** Extra time to read a response that arrived while the process was stopped. */
const GRACE_MILLISECONDS = 5000;
/** Node.js fires a longer timer immediately. */
const LONGEST_MILLISECONDS = 2 ** 31 - 1;

/**
 * A response timeout that tolerates a stopped or suspended process. When such a process resumes, Node.js runs timers
 * before it reads sockets, so a plain timer would fire although the response has arrived. This one waits a little
 * longer in that case.
 * @returns a function that cancels the timeout
 */
export function suspendSafeTimeout(onTimeout: () => void, milliseconds: number): () => void {
    const delay = Math.min(milliseconds, LONGEST_MILLISECONDS);
    const due = performance.now() + delay;
    let timer = setTimeout(() => {
        if (performance.now() - due < STOPPED_MILLISECONDS) onTimeout();
        else timer = setTimeout(onTimeout, GRACE_MILLISECONDS);
    }, delay);
    return () => clearTimeout(timer);
}
