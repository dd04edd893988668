/** The run was stopped on request, while a rollback was still possible. Exit code 130. */
export class InterruptedError extends Error {
    constructor(readonly reason: string) {
        super(`interrupted: ${reason}`);
        this.name = "InterruptedError";
    }
}
