import type { ExecResult, Remote } from "../../maintenance/adapters/ssh/remote";

/** A remote that simulates a kill of the quorate process before a given command. */
export class KillableRemote implements Remote {
    /** The number of commands sent so far. */
    sent = 0;

    /** @param dies the index of the command, from 0, before which the process is killed */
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
