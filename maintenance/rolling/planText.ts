import { type ClusterInventory, inventoryHosts } from "../../model/inventory";
import { shortList } from "../base/shortList";
import { isSingleNode, needsEveryMember } from "../ports/outages";
import { drainedHosts, type RunPlan, type Step } from "../engine/plan";
import { hostLines, hostsText, roundLines, skippedLines, stepLines } from "../engine/planLines";

/** A step that hands something over to another host. */
interface Move {
    readonly text: string;
    isPossible(inventory: ClusterInventory): boolean;
}

/** The moves that plans name. */
export const MOVE: Readonly<Record<"pods" | "api" | "leadership" | "vip", Move>> = {
    pods: { text: "drain it", isPossible: (inventory) => !isSingleNode(inventory) },
    api: {
        text: "move API traffic away",
        isPossible: (inventory) => inventoryHosts(inventory, "control-plane").length !== 1,
    },
    leadership: { text: "move etcd's leadership away", isPossible: (inventory) => !needsEveryMember(inventory) },
    vip: { text: "move the VIP away", isPossible: ({ loadBalancers }) => loadBalancers.length !== 1 },
};

/** The wording of a rolling action's plan and summary. */
export interface ActionWords {
    /** Heads a plan: `Would reboot`. */
    readonly would: string;
    /** What each sequence does to a host, in plain words. */
    readonly sequences: Readonly<Record<string, readonly (Move | string)[]>>;
    /** A plan without hosts. */
    readonly nothing: string;
    /** The end of a run: `all hosts of the plan are rebooted`. */
    readonly finished: string;
    /** Before the names of the remaining hosts: `not rebooted`. */
    readonly left: string;
    /** The advice after these hosts were rolled back, if not to resume. */
    readonly retry?: (hosts: string) => string;
}

/** The line above the steps of a plan that is only proposed. */
export function planHeading({ words }: { readonly words: ActionWords }): string {
    return `${words.would}, one step at a time:`;
}

/** The plan as text, without its heading or a final newline. */
export function planText(
    { steps, skipped, surged = [] }: RunPlan,
    { words, afterHosts }: { readonly words: ActionWords; readonly afterHosts?: unknown },
    inventory?: ClusterInventory,
): string {
    if (steps.length === 0) return [words.nothing, ...skippedLines(skipped)].join("\n");
    return [
        ...stepLines(steps, (step) => hostsText(step, step.role ?? "")),
        ...roundLines(steps),
        ...hostLines(steps, possibleSteps(words.sequences, inventory)),
        ...(afterHosts === undefined ? [] : spreadLines(steps, inventory)),
        ...surgeLines(surged),
        ...skippedLines(skipped),
    ].join("\n");
}

/** Announces the moves that restore the spread of pods, which follow only a drain. */
export function spreadLines(steps: readonly Step[], inventory?: ClusterInventory): string[] {
    if (drainedHosts({ steps }).length === 0 || (inventory !== undefined && isSingleNode(inventory))) return [];
    return ["Afterwards, evict pods without state from any node, if that restores their declared spread."];
}

/** Names the surged Deployments, and announces their outage in case a surge fails. */
export function surgeLines(surged: readonly string[]): string[] {
    if (surged.length === 0) return [];
    return [`New pod first: ${shortList(surged)}`, "  If that fails, the pod is evicted, and is down while it moves."];
}

/** The description of each sequence, without the moves for which the cluster has no other host. */
export function possibleSteps(
    sequences: ActionWords["sequences"],
    inventory?: ClusterInventory,
): Readonly<Record<string, string>> {
    const textOf = (step: Move | string): string[] => {
        if (typeof step === "string") return [step];
        return inventory === undefined || step.isPossible(inventory) ? [step.text] : [];
    };
    return Object.fromEntries(
        Object.entries(sequences).map(([name, steps]) => [name, steps.flatMap(textOf).join(", ")]),
    );
}
