import { setFlagsFromString } from "node:v8";

/**
 * For work of a second that goes through thousands of objects once. V8 compiles every hot function anew with all that it calls built
 * in, which pays over minutes; of a plan of 300 hosts it takes a sixth of the processor time, and the plan is over before it pays.
 * V8 reads the flag as it begins to compile a function, so it may change at any time. It holds for the whole process meanwhile.
 */
export async function withoutInlining<T>(work: () => Promise<T>): Promise<T> {
    setFlagsFromString("--no-turbo-inlining");
    try {
        return await work();
    } finally {
        setFlagsFromString("--turbo-inlining");
    }
}
