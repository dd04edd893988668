import type { Proof } from "../cluster/hosts";
import type { HostScope } from "./hostScope";
import { awaitNothingLeft } from "./awaitNothingLeft";

/** Waits until a proof passes, and warns of the doubt with which it did. @throws DeadlineError with what was seen last */
export async function awaitProof(scope: HostScope, what: string, prove: () => Promise<Proof>): Promise<void> {
    const doubt = await doubtOfProof(scope, what, prove);
    if (doubt !== undefined) scope.progress.warn(`the check for ${what} passed, but is inconclusive: ${doubt}`);
}

/** Waits until a check passes. @returns why it is inconclusive, if it is @throws DeadlineError */
export async function doubtOfProof(
    scope: HostScope,
    what: string,
    prove: () => Promise<Proof>,
): Promise<string | undefined> {
    let doubt: string | undefined;
    await awaitNothingLeft(scope, {
        what,
        deadline: scope.settings.deadlines.ready,
        missing: async () => {
            const proof = await prove();
            doubt = proof.doubt;
            return proof.passed ? [] : [proof.seen];
        },
    });
    return doubt;
}
