import { maintenanceScript, OWN_SERVERS } from "../maintenanceScript";

/**
 * The host resumes a paused API server after this time, even if quorate has died. It does not exceed the load
 * balancers' timeout for one check (`endpoint.apiCheck.timeout`).
 */
export const PAUSE_MILLISECONDS = 1000;

/** Prints the process ID of the host's own API server, and not of one that runs in a pod. */
export const FIND_API_SERVERS = maintenanceScript("find-api-servers", {}, OWN_SERVERS, "own_servers kube-apiserver");

/** The function `now`: the host's uptime in milliseconds, which no correction of its clock changes. */
const NOW = "now() { local up; read -r up _ </proc/uptime; echo $((10#${up/./}0)); }";

/**
 * Like {@link FIND_API_SERVERS}, followed by the line `uptime MILLISECONDS`. The other commands take times on this
 * clock.
 */
export const FIND_WITH_UPTIME = `${FIND_API_SERVERS}${NOW}\necho "uptime $(now)"\n`;

/**
 * Pauses processes, by a unit that also resumes them and outlives our session on the host.
 * @param at when the pause starts; if that time has passed, it has started when the command returns
 */
export function pauseCommand(pids: string, at: number): string {
    const signals = [`ExecStartPre=/bin/kill -STOP ${pids}`, `ExecStopPost=/bin/kill -CONT ${pids}`];
    const properties = signals.map((signal) => `--property='${signal}'`).join(" ");
    return maintenanceScript(
        "pause-api-server",
        { at },
        NOW,
        "timer=() left=$((at - $(now)))",
        '((left <= 0)) || timer=(--on-active="${left}ms" --timer-property=AccuracySec=1ms)',
        `systemd-run --quiet --collect "\${timer[@]}" ${properties} sleep ${PAUSE_MILLISECONDS / 1000}`,
    );
}

/** The exit status of `betweenCommand` after its timeout, as for timeout(1). */
export const TOO_LATE = 124;

/** Runs a program no earlier than `from`, and stops it, or does not start it, at `to`. */
export function betweenCommand(program: string, from: number, to: number): string {
    return maintenanceScript(
        "during-pause",
        { from, to },
        NOW,
        "left=$((from - $(now)))",
        '((left <= 0)) || sleep "${left}e-3"',
        "left=$((to - $(now)))",
        `((left > 0)) || exit ${TOO_LATE}`,
        `timeout "\${left}e-3" ${program}`,
    );
}
