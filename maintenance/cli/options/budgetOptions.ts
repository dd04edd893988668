import type { Option } from "commander";
import { Duration } from "../../../model/duration";
import { durationOption, numberOption } from "./optionValues";

/** The error budget (the first two), and the limits within which a measurement is conclusive. */
export interface BudgetOptions {
    readonly budgetFailed: number;
    readonly budgetOutage?: Duration;
    readonly minRate: number;
    readonly maxStall: Duration;
}

/** The error budget's options, which `quorate probe` and the runs that start it share. */
export function budgetOptions(): Option[] {
    return [
        numberOption(
            "--budget-failed <count>",
            "failed requests allowed; above this, a run starts no further host",
            { whole: true },
            0,
        ),
        durationOption(
            "--budget-outage <duration>",
            "longest outage allowed, of each target and of a Service (default for a Service: none)",
        ),
        numberOption(
            "--min-rate <share>",
            "share of the planned requests that must be measured for a valid result",
            { upTo: 1 },
            0.98,
        ),
        durationOption(
            "--max-stall <duration>",
            "requests that the prober sends later than this are not counted",
            "500ms",
        ),
    ];
}
