import { setTimeout as pause } from "node:timers/promises";
import { kubectl } from "../cluster/kubectl";
import { DATABASE } from "./database";

const RECONNECT_MS = 200;
/** The timeout ends a watch whose connection was lost without a TCP reset. */
const WATCH = ["--watch", "--request-timeout=30s"];
const FIELDS = '{"status|"}{.status.currentPrimary}|{.status.targetPrimary}|{.status.phase}{"\\n"}';

/** From the status of a CloudNativePG Cluster. */
export interface PrimaryStatus {
    readonly current: string;
    readonly target: string;
    readonly phase: string;
}

/** How often the primary changed, in order and after a failure. */
export interface PrimaryChanges {
    readonly switchovers: number;
    readonly failovers: number;
}

/** Records the database's status until stopped. The operator's Events would not do: it drops some when it is evicted. */
export async function watchPrimary(stop: AbortSignal): Promise<PrimaryStatus[]> {
    const history: PrimaryStatus[] = [];
    const onLine = (line: string): void => {
        const [prefix, current = "", target = "", phase = ""] = line.split("|");
        if (prefix === "status") history.push({ current, target, phase });
    };
    while (!stop.aborted) {
        const args = ["get", ...DATABASE, ...WATCH, `--output=jsonpath=${FIELDS}`];
        await kubectl(args, { onLine, signal: stop }).catch(() => pause(RECONNECT_MS));
    }
    return history;
}

/**
 * Classifies each period in which the target primary was not the current one.
 * @param promotions according to PostgreSQL. One that was not seen as a switchover counts as a failover.
 */
export function primaryChanges(history: readonly PrimaryStatus[], promotions: number): PrimaryChanges {
    const periods: PrimaryStatus[][] = [[]];
    for (const status of history) {
        if (status.current === status.target) periods.push([]);
        else periods.at(-1)?.push(status);
    }
    const changes = periods.filter((period) => period.length > 0);
    const failovers = changes.filter((period) =>
        period.some(({ target, phase }) => target === "pending" || phase === "Failing over"),
    ).length;
    const switchovers = changes.length - failovers;
    return { switchovers, failovers: Math.max(failovers, promotions - switchovers) };
}
