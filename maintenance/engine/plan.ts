import { z } from "zod";
import { ROLES } from "../../model/cluster/hosts";
import { isNode } from "../../model/hosts";

const role = z.enum(ROLES);
const zone = z.string().exactOptional();
const limitedBy = z.string().exactOptional();

/** Stored in the journal, so that a resumed run uses its original plan. */
export const planSchema = z.object({
    /** Steps run one at a time. The hosts of one step are changed in parallel. */
    steps: z.array(z.object({ role, hosts: z.array(z.string()).min(1), zone, limitedBy })),
    /** Selected hosts that the run skips, with the reason. */
    skipped: z.array(z.object({ host: z.string(), why: z.string() })),
    /** Deployments whose only pod is moved by a rollout, with the host; missing when there are none. */
    surged: z.array(z.string()).optional(),
});

/**
 * Which hosts are changed, in which order. It is plain data: `--dry-run` prints it, the run executes it, and tests
 * compare it.
 */
export type RunPlan = z.output<typeof planSchema>;
export type PlanStep = RunPlan["steps"][number];

/** Hosts that run one sequence. Each step finishes before the next one starts. */
export interface Step {
    /** The sequence's name; by default the role. */
    readonly sequence?: string;
    readonly role?: PlanStep["role"];
    /** May be empty for a lockstep sequence. */
    readonly hosts: readonly string[];
    /** The zone of its hosts when the plan was made. */
    readonly zone?: string;
    /** Why a batch of workers is smaller than the run allows. */
    readonly limitedBy?: string;
    /**
     * For a step that cleans up after an interruption. `finish` never rolls back, and `undo` only rolls back the phases
     * before the change.
     */
    readonly mode?: "finish" | "undo" | undefined;
}

/** What the engine needs of any plan. */
export interface Plan {
    readonly steps: readonly Step[];
}

/** A plan whose steps name their sequences; a lockstep one may have no host. */
const namedPlanSchema = z.object({
    steps: z.array(
        z.object({ sequence: z.string(), role: role.exactOptional(), hosts: z.array(z.string()), zone, limitedBy }),
    ),
});

/** Reads a rolling action's plan from its journal. @throws ZodError */
export function readPlan(stored: unknown): Plan {
    return namedPlanSchema.safeParse(stored).data ?? planSchema.parse(stored);
}

/** What the journal calls a lockstep step, in place of a host's name. */
export function lockstepKey({ sequence }: Step): string {
    return `@${sequence}`;
}

/** The host that such a key names, or "cluster". */
export function subjectOf(key: string): string {
    return key.startsWith("@") ? "cluster" : key;
}

/**
 * Moves one name to the end. If the etcd leader or the VIP's holder goes last, the leadership or the VIP moves only
 * once.
 */
export function withLast(names: readonly string[], last: string | undefined): string[] {
    return [...names.filter((name) => name !== last), ...names.filter((name) => name === last)];
}

/** Splits the first step of each sequence for workers if a change of the order has put a batch there. */
export function withFirstWorkerAlone<S extends Step>(steps: readonly S[]): S[] {
    return steps.flatMap((step) => {
        const first = steps.find(({ role, sequence }) => role === "worker" && sequence === step.sequence);
        if (step !== first || step.hosts.length === 1) return [step];
        return [step.hosts.slice(0, 1), step.hosts.slice(1)].map((hosts) => ({ ...step, hosts }));
    });
}

/** All hosts of a plan, in their order. */
export function plannedHosts({ steps }: Plan): string[] {
    return steps.flatMap(({ hosts }) => hosts);
}

/** The hosts of a plan that are Kubernetes nodes. */
export function plannedNodes({ steps }: Plan): string[] {
    return plannedHosts({ steps: steps.filter(({ role }) => role && isNode({ role })) });
}

/** The nodes that a plan of a draining action drains: those that run the sequence of their role. */
export function drainedHosts({ steps }: Plan): string[] {
    return plannedHosts({
        steps: steps.filter(({ role, sequence = role }) => role && sequence === role && isNode({ role })),
    });
}
