/** A change has failed in a way that its rollback fixes. The engine rolls the host back, also past the point of no return. */
export class RollbackError extends Error {
    constructor(message: string) {
        super(message);
        this.name = "RollbackError";
    }
}
