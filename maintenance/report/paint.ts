import type { Output } from "../base/io";

/** Colours text, or leaves it unchanged. */
export interface Paint {
    good(text: string): string;
    bad(text: string): string;
    warn(text: string): string;
    title(text: string): string;
    faint(text: string): string;
}

const ansi = (code: number) => (text: string) => `\u001b[${code}m${text}\u001b[0m`;
const plain = (text: string) => text;

/** Colours for a terminal. */
export const colours: Paint = { good: ansi(32), bad: ansi(31), warn: ansi(33), title: ansi(1), faint: ansi(2) };

export const noColours: Paint = { good: plain, bad: plain, warn: plain, title: plain, faint: plain };

/** Whether the stream supports cursor movement. Files, pipes and `TERM=dumb` do not. */
export function isCapable({ isTTY }: Pick<Output, "isTTY">, { TERM }: NodeJS.ProcessEnv): boolean {
    return isTTY === true && TERM !== "dumb";
}

/** Colours only on a capable terminal whose user has not set NO_COLOR (no-color.org: any non-empty value). */
export function paintFor(stream: Pick<Output, "isTTY">, environment: NodeJS.ProcessEnv): Paint {
    return isCapable(stream, environment) && !environment.NO_COLOR ? colours : noColours;
}
