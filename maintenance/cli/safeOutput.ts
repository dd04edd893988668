import type { Output } from "../base/io";
import { noColours, paintFor } from "../report/paint";

const CONTROL = /(?![\n\t])\p{Control}/gu;
/** Control characters, except the colour codes of report/paint.ts. */
const CONTROL_BUT_COLOUR = /(?![\n\t]|\u001b\[(?:[012]|3[123])m)\p{Control}/gu;

/**
 * An output on which text from hosts, the API and applications cannot move the cursor or command the terminal. Control characters are
 * written as `\u001b`, which leaves the values in JSON and YAML as they are. Only `draw` bypasses this.
 */
export function safeOutput(output: Output, environment: NodeJS.ProcessEnv): Output {
    const control = paintFor(output, environment) === noColours ? CONTROL : CONTROL_BUT_COLOUR;
    const escaped = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
    const writers: Pick<Output, "write" | "draw"> = {
        write: (text) => output.write(text.replaceAll("\r\n", "\n").replace(control, escaped)),
        draw: (text) => output.write(text),
    };
    // A terminal's size and backlog change, so they are read from it each time.
    return new Proxy(output, { get: (target, key) => Reflect.get(key in writers ? writers : target, key) });
}
