import { openSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { ReadStream } from "node:tty";

const TERMINAL = "/dev/tty";

/** Reads a line from the controlling terminal without echo; "" after Ctrl-D, and undefined if there is no terminal. */
export async function askSecret(question: string): Promise<string | undefined> {
    let input: ReadStream;
    try {
        input = new ReadStream(openSync(TERMINAL, "r+"));
    } catch {
        return undefined;
    }
    const lines = createInterface({ input, terminal: true, historySize: 0 });
    writeFileSync(TERMINAL, question);
    try {
        return await new Promise<string>((resolve) => {
            lines.once("line", resolve).once("close", () => resolve(""));
            // In raw mode, Ctrl-C is only a character.
            lines.on("SIGINT", () => process.kill(process.pid, "SIGINT"));
        });
    } finally {
        lines.close();
        input.destroy();
        writeFileSync(TERMINAL, "\n");
    }
}
