import os from "node:os";

/** The date and the machine of a benchmark run, for its results file. */
export function circumstances() {
    const machine = { processors: os.availableParallelism(), memoryBytes: os.totalmem() };
    return { at: new Date().toISOString(), machine };
}
