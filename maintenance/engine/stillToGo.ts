import { Duration } from "../../model/duration";
import { isNode } from "../../model/hosts";
import { errorLine } from "../base/errorLine";
import { LockLostError } from "../base/lockErrors";
import { until } from "../base/until";
import type { TurnContext } from "./hostTurn";
import { plannedHosts, type RunPlan } from "./plan";

const PATIENCE = Duration.seconds(60);

/** A run that taints the nodes whose turn is still to come, so that pods move to the others. */
type Marking = Pick<TurnContext, "action" | "ports" | "reporter"> & { readonly plan: RunPlan };

/** The taint is only a wish to the scheduler, and the end of the run takes it off in any case: it is no reason to stop. */
export async function wishStillToGo(run: Marking, names: readonly string[], avoided: boolean): Promise<void> {
    const refusal = await refusalOf(markStillToGo(run, names, avoided));
    const result = avoided ? "pods may move to hosts that are still to go" : `${names.join(", ")}: pods still avoid it`;
    if (refusal !== "") run.reporter.warn(`${result}: ${refusal}`);
}

/** At the end of a run. @throws DeadlineError when the API refuses for a minute, LockLostError at once */
export async function unmarkAll(run: Marking): Promise<void> {
    await until({
        what: "the taints of the run to be taken off",
        deadline: PATIENCE,
        clock: run.ports.clock,
        observe: () => refusalOf(markStillToGo(run, plannedHosts(run.plan), false)),
        satisfied: (refusal) => refusal === "",
        describe: (refusal) => refusal,
    });
}

/** In words; empty when the change was made. @throws LockLostError */
async function refusalOf(change: Promise<void>): Promise<string> {
    try {
        await change;
        return "";
    } catch (error) {
        if (error instanceof LockLostError) throw error;
        return errorLine(error);
    }
}

/** Only nodes have taints. The plan knows also those that have left the configuration. */
async function markStillToGo(
    { action, plan, ports }: Marking,
    names: readonly string[],
    avoided: boolean,
): Promise<void> {
    const nodes = plan.steps.filter(isNode).flatMap(({ hosts }) => hosts.filter((name) => names.includes(name)));
    if (action.movesPods && nodes.length > 0) await ports.nodes.setAvoided(nodes, avoided);
}
