/** Where a command prints. What nobody can read any more is lost, and never an error. */
export interface Output {
    write(text: string): unknown;
    /** Writes cursor movements too, where `write` would escape them. The caller has made the rest of the text printable. */
    draw?(text: string): unknown;
    readonly isTTY?: boolean;
    /** Of a terminal, as its window is now. */
    readonly columns?: number;
    readonly rows?: number;
    /** What it has not taken yet. */
    readonly writableLength?: number;
}

/** The process around a command: where it prints, what it reads, how it ends. */
export interface Io {
    readonly environment: NodeJS.ProcessEnv;
    readonly stdout: Output;
    readonly stderr: Output;
    /** All of standard input. */
    readStdin(): Promise<string>;
    /**
     * Shows a question on the terminal, even if output is redirected, and returns the answer; "" if there is none. Left out where
     * standard input is not a terminal.
     */
    ask?(question: string): Promise<string>;
    /** Reads a line from the controlling terminal without echo, even if output is redirected; undefined if there is none. */
    askSecret?(question: string): Promise<string | undefined>;
    /** Sets the exit status. */
    exit(code: number): void;
    /**
     * What to do at the first SIGINT, SIGTERM or SIGHUP instead of ending at once. Left out where no signal can come.
     * @param warn says at the second signal what ending now would leave behind; a third ends. Without it the second one ends
     */
    onInterrupt?(stop: () => void, warn?: () => void): void;
    /**
     * Puts this process ahead of the ordinary ones of a busy machine, which would make a measurement late and void. Left out
     * where the process does other work, too.
     */
    goFirst?(): void;
}

/** Whether a person agrees; everything but `yes` and `y` is a no. */
export function saysYes(answer: string): boolean {
    return /^y(es)?$/i.test(answer.trim());
}
