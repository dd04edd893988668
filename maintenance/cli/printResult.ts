import type { Io } from "../base/io";
import { dataText } from "../report/dataText";
import { type Paint, paintFor } from "../report/paint";
import { dataFormat, type FormatOptions } from "./options/commonOptions";

/** Prints a command's result: its data if the options select a format, and otherwise its text and a newline. */
export function printResult(io: Io, options: FormatOptions, data: unknown, text: (paint: Paint) => string): void {
    const format = dataFormat(options);
    io.stdout.write(format ? dataText(data, format) : `${text(paintFor(io.stdout, io.environment))}\n`);
}
