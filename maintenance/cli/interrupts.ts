/** One Ctrl-C may arrive twice: from the terminal, and forwarded by npx (@npmcli/run-script, signal-manager.js). */
const DUPLICATE_MILLISECONDS = 1000;

/**
 * Handles termination signals. The first stops the work gracefully, the second reports what exiting now would leave
 * behind, and the third exits. Without a handler, the first one exits.
 */
export class Interrupts {
    private stop: (() => void) | undefined;
    private warn: (() => void) | undefined;
    private count = 0;
    private last = -Infinity;

    /**
     * @param end exits the process immediately
     * @param monotonic a monotonic clock, in milliseconds
     */
    constructor(
        private readonly end: () => void,
        private readonly monotonic: () => number,
    ) {}

    /** Replaces the previous handlers. @param warn without it, the second signal exits */
    handle(stop?: () => void, warn?: () => void): void {
        this.stop = stop;
        this.warn = warn;
    }

    /** Handles SIGINT or SIGTERM. */
    ask(): void {
        if (this.stop === undefined) return this.end();
        const now = this.monotonic();
        if (now - this.last < DUPLICATE_MILLISECONDS) return;
        this.last = now;
        this.count++;
        if (this.count === 1) this.stop();
        else if (this.count === 2 && this.warn !== undefined) this.warn();
        else this.end();
    }

    /**
     * Handles the loss of the terminal (SIGHUP) or of Pulumi. Both the shell and the kernel may report it, so it never
     * counts as a second signal.
     */
    hangUp(): void {
        if (this.stop === undefined) return this.end();
        if (this.count > 0) return;
        this.count = 1;
        this.stop();
    }
}
