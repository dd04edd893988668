import { unlessLockLost } from "../base/errors";
import { releasedPods } from "../drain/replacements/surgeState";
import type { PlanRun } from "../engine/action";
import { type HostScope, newBatchScope } from "../phases/hostScope";
import { endSurges } from "../phases/pods/surge";

/** The scope for moving pods of a node that is in service. It has no journal. */
export function nodeScope(run: PlanRun, node: string): HostScope {
    const { inventory, reporter } = run;
    return {
        ...run,
        ...newBatchScope(),
        host: inventory.hosts.find(({ name }) => name === node) ?? ({ name: node } as HostScope["host"]),
        batch: [node],
        notes: { read: () => undefined, write: () => Promise.resolve() },
        progress: {
            report: (line) => reporter.observed("cluster", `${node}: ${line}`),
            warn: (line) => reporter.warn(`${node}: ${line}`),
        },
        hasFinished: () => false,
        confirmOut: () => Promise.resolve(false),
        passedGate: () => undefined,
    };
}

/** Finishes or undoes the surges that any interrupted run has left. A failure is a warning. @throws LockLostError */
export async function endAllSurges(run: PlanRun): Promise<void> {
    const { ports, reporter } = run;
    try {
        await ports.pods.removeHolds();
        const nodes = new Set((await releasedPods(ports.reads)).map(({ node }) => node));
        for (const node of nodes) await endSurges(nodeScope(run, node));
    } catch (error) {
        reporter.warn(`released pods may be left, which \`quorate status\` reports: ${unlessLockLost(error)}`);
    }
}
