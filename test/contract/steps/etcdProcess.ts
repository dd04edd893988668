// Shell commands that track the etcd process of a `BashHost`. A process is identified by its PID and its start time:
// parallel tests use up all PIDs within a minute, so the PID of a stopped member may belong to another test's process.

const IDENTIFY = "cut -d' ' -f1,22";

/** Follows the command that has started etcd in the background. */
export const SAVE_PID = `${IDENTIFY} /proc/$!/stat >/run/etcd.pid`;

/** Prints etcd's PID, or fails if it is not running. */
export const PRINT_PID = `(read -r pid started </run/etcd.pid &&
    [ "$(${IDENTIFY} /proc/$pid/stat)" = "$pid $started" ] && echo $pid) 2>/dev/null`;

/** Succeeds if etcd is running. */
export const IS_RUNNING = `${PRINT_PID} >/dev/null`;

/** Sends etcd a signal if it is running, and waits until it has exited. */
export function stopEtcd(signal: "TERM" | "KILL"): string {
    return `! pid=$( ${PRINT_PID}) || kill -${signal} $pid; while ${IS_RUNNING}; do sleep 0.05; done`;
}
