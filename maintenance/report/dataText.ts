import { stringify } from "yaml";

/** The machine-readable output formats. */
export type DataFormat = "json" | "yaml";

/** A complete document, with a final newline. */
export function dataText(value: unknown, format: DataFormat): string {
    // YAML is made from the JSON, so that both formats omit the same values.
    const text = JSON.stringify(value, null, 2);
    return format === "json" ? `${text}\n` : stringify(JSON.parse(text));
}

/** One item of a stream: a line of JSON, or of a YAML list. */
export function dataLine(value: unknown, format: DataFormat): string {
    return `${format === "json" ? "" : "- "}${JSON.stringify(value)}\n`;
}
