import { kubectl } from "../../lab/cluster/kubectl";
import { LabError, exitCode } from "../../lab/errors";
import { labProfile } from "../../lab/profiles";
import { findHost } from "../../lab/topology";
import { parseEvents } from "../../maintenance/probe/maintenanceEvents";
import { phaseSpans } from "../../maintenance/probe/spans";
import { quorate, type QuorateReboot, quorateReboot } from "./quorateProgram";

/** The lab's first worker, and its other workers. @throws LabError if it has fewer than two */
export async function labWorkers(): Promise<{ readonly node: string; readonly others: readonly string[] }> {
    const [node, ...others] = (await labProfile()).hosts.filter((name) => findHost(name).role === "worker");
    if (node === undefined || others.length === 0) throw new LabError("the lab needs two workers", exitCode.usage);
    return { node, others };
}

/** Evicts the node's pods, and leaves it schedulable. */
export async function emptyNode(node: string): Promise<void> {
    try {
        await kubectl(["drain", node, "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=300s"]);
    } finally {
        await kubectl(["uncordon", node]);
    }
}

/** Reboots one node, and returns how long its pods took to be evicted and replaced. @param args of `quorate reboot` */
export async function evictionSeconds(
    { stop, detail }: Pick<QuorateReboot, "stop" | "detail">,
    args: readonly string[],
): Promise<number> {
    const lines: string[] = [];
    const log = { copy: (line: string) => void lines.push(line) };
    await quorateReboot({ run: quorate, log, stop, detail }, ["reboot", ...args]);
    const spans = phaseSpans(parseEvents(lines.join("\n")).phases, Date.now());
    const [first, last] = ["surge", "evict-rest"].map((name) => spans.find(({ phase }) => phase === name));
    if (first === undefined || last === undefined) throw new LabError("the run has not drained the node");
    return (last.end - first.start) / 1000;
}
