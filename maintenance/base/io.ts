import { errorLine, RefusedError } from "./errors";

/** Where a command prints. If the reader has gone, output is discarded without an error. */
export interface Output {
    write(text: string): unknown;
    /** Writes cursor movements too, where `write` would escape them. The caller has made the rest of the text printable. */
    draw?(text: string): unknown;
    /** If the output is a regular file, removes the permissions of its group and of others. @throws Error if that fails */
    makePrivate?(): void;
    readonly isTTY?: boolean;
    /** The terminal's current size. */
    readonly columns?: number;
    readonly rows?: number;
    /** Bytes that are buffered and not written yet. */
    readonly writableLength?: number;
}

/** A command's access to its process: environment, standard streams, signals and exit status. */
export interface Io {
    readonly environment: NodeJS.ProcessEnv;
    readonly stdout: Output;
    readonly stderr: Output;
    /** All of standard input. */
    readStdin(): Promise<string>;
    /**
     * Shows a question on the terminal, even if output is redirected, and returns the answer; "" if there is none.
     * Undefined if standard input is not a terminal.
     */
    ask?(question: string): Promise<string>;
    /** Reads a line from the controlling terminal without echo, even if output is redirected; undefined if there is none. */
    askSecret?(question: string): Promise<string | undefined>;
    /** Sets the exit status. */
    exit(code: number): void;
    /**
     * Handles the first SIGINT, SIGTERM or SIGHUP with `stop`, instead of exiting. Undefined where signals cannot
     * arrive.
     * @param warn called at the second signal, to report what exiting now would leave behind; the third signal then
     * exits. Without it, the second signal exits.
     */
    onInterrupt?(stop: () => void, warn?: () => void): void;
    /**
     * Raises this process's scheduling priority, so that a busy machine does not delay and invalidate a measurement.
     * Undefined if the process does other work, too.
     */
    goFirst?(): void;
}

/** Whether an answer confirms. Anything other than `yes` or `y` is a no. */
export function isYes(answer: string): boolean {
    return /^y(es)?$/i.test(answer.trim());
}

/** Precedes the printing of a secret. @throws RefusedError if other users could read it */
export function makeOutputPrivate({ stdout }: Io, command: string): void {
    try {
        stdout.makePrivate?.();
    } catch (error) {
        const seen = `other users could read the output file, and its mode cannot be changed (${errorLine(error)})`;
        throw new RefusedError(command, [seen], "nothing was changed; write to a file that you own, or to a pipe");
    }
}
