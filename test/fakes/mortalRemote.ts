import type { ExecResult, Remote } from "../../maintenance/adapters/ssh/remote";

/** A remote that simulates the quorate process being killed at some command. */
export class MortalRemote implements Remote {
    /** Commands so far. */
    sent = 0;

    /** @param dies before the command of that number, counted from 0 */
    constructor(
        private readonly remote: Remote,
        private readonly dies = Infinity,
    ) {}

    exec(...command: Parameters<Remote["exec"]>): Promise<ExecResult> {
        return this.sent++ < this.dies ? this.remote.exec(...command) : Promise.reject(new Error("killed"));
    }

    close(): void {
        this.remote.close();
    }
}
