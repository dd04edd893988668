import type { ProbeReport } from "../probe/reportShape";

/** Sums over the targets that count against the error budget. */
export interface Totals {
    /** Conclusive requests. */
    readonly judged: number;
    readonly failed: number;
    readonly notJudged: number;
}

export function totals({ targets }: Pick<ProbeReport, "targets">): Totals {
    const counted = targets.filter((target) => target.counted);
    const sum = (key: "ok" | "failed" | "notJudged") => counted.reduce((total, target) => total + target[key], 0);
    return { judged: sum("ok") + sum("failed"), failed: sum("failed"), notJudged: sum("notJudged") };
}
