import type { Io } from "../base/io";
import { oneLine } from "../base/printable";

const MAX_WARNINGS = 20;

/** Returns a function that prints the first warnings about manifests on standard error. */
export function warner({ stderr }: Io): (message: string) => void {
    let count = 0;
    return (message) => {
        if (++count <= MAX_WARNINGS) stderr.write(`quorate: ${oneLine(message)}\n`);
        else if (count === MAX_WARNINGS + 1) stderr.write("quorate: further warnings are not shown\n");
    };
}
