import Table from "cli-table3";
import { summarise } from "./create/statistics";

/** A text table with a left-aligned first column and right-aligned figures. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
    const aligned = new Table({
        head: [...head],
        colAligns: ["left", ...Array<"right">(head.length - 1).fill("right")],
        style: { head: [], border: [], compact: true },
    });
    for (const row of rows) aligned.push([...row]);
    return aligned.toString();
}

/** One value, or the median of several followed by their minimum and maximum; `-` if there is none. */
export function spreadText(values: readonly number[], digits: number): string {
    if (values.length === 0) return "-";
    const text = (value: number): string => value.toFixed(digits);
    const { median, min, max } = summarise(values);
    return values.length === 1 ? text(median) : `${text(median)} (${text(min)} to ${text(max)})`;
}
