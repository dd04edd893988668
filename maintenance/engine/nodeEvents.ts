import { inventoryNodes } from "../../model/inventory";
import { type RunReporter, combineReporters } from "../base/runReporter";
import { cutTo } from "../base/cutTo";
import type { NodeEvent, NodeEvents } from "../ports/nodes";
import type { Context } from "../phases/hostScope";

const END_EVENTS = {
    done: ["Normal", "MaintenanceFinished", "has finished"],
    skipped: ["Normal", "MaintenanceSkipped", "has skipped this node"],
    "put-back": ["Warning", "MaintenanceRolledBack", "was rolled back"],
    failed: ["Warning", "MaintenanceFailed", "has failed"],
} as const;

/** The API refuses longer messages. */
const MESSAGE_COLUMNS = 1000;

interface Run extends Pick<Context, "inventory"> {
    readonly action: { readonly command: string };
    readonly runId: string;
}

/** Records on each Node when a run starts and ends its work there, and what it has lost. `flush` returns once all Events are sent. */
export function nodeEventReporter(
    create: NodeEvents,
    { inventory, action, runId }: Run,
): RunReporter & { lost(node: string, what: string): void; flush(): Promise<unknown> } {
    const nodes = new Set(inventoryNodes(inventory).map(({ name }) => name));
    const active = new Set<string>();
    const sent: Promise<void>[] = [];
    const record = (node: string, type: NodeEvent["type"], reason: string, what: string) => {
        const message = cutTo(`${action.command} ${what} (run ${runId})`, MESSAGE_COLUMNS);
        sent.push(create({ node, type, reason, message }));
    };
    return {
        ...combineReporters([]),
        event({ host }) {
            if (!nodes.has(host) || active.has(host)) return;
            active.add(host);
            record(host, "Normal", "MaintenanceStarted", "has started");
        },
        hostEnded(host, how, why) {
            const [type, reason, what] = END_EVENTS[how];
            // A lockstep step ends for all its hosts at once.
            for (const node of host === "cluster" && !active.has(host) ? [...active] : [host]) {
                if (active.delete(node)) record(node, type, reason, why === "" ? what : `${what}: ${why}`);
            }
        },
        lost: (node, what) => record(node, "Warning", "LocalStateLost", what),
        flush: () => Promise.all(sent),
    };
}
