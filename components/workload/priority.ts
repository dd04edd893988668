import type { types } from "@pulumi/kubernetes";
import { z } from "zod";
import { type Rule, problemIf } from "../../model/rules";
import { otherObject, wholeNumber } from "./fields";
import { clusterWide, type Identity } from "./labels";

/** Higher values are reserved for Kubernetes. */
const HIGHEST_PRIORITY = 1_000_000_000;

/** The arguments for pod priority. Without them, the cluster's default applies. */
export const priorityFields = {
    /** Name of an existing PriorityClass. */
    priorityClassName: otherObject.optional(),
    /** A PriorityClass to create for this workload. A change replaces it; running pods keep their priority. */
    priorityClass: z
        .strictObject({
            /** Pods with a higher value are scheduled first. At most 1000000000; can be negative. */
            value: wholeNumber(-HIGHEST_PRIORITY, HIGHEST_PRIORITY),
            /** Whether pods with a lower priority are preempted to free capacity. */
            preempts: z.boolean().default(true),
        })
        .optional(),
    /**
     * Declares that the cluster does not work without this workload. The `system-*` classes are reserved for such
     * add-ons in kube-system.
     */
    criticalAddon: z.boolean().default(false),
};
export type Priority = z.output<z.ZodObject<typeof priorityFields>>;

/** At most one class may be given, and a `system-*` class only for a critical add-on. */
export const priorityClassIsAllowed: Rule<Priority & { readonly namespace: string }> = (args) => {
    const { priorityClassName, priorityClass, criticalAddon } = args;
    // Read only if needed: a rule that reads an Output must wait for it.
    const namespace = criticalAddon ? args.namespace : undefined;
    const system = priorityClassName?.startsWith("system-") ?? false;
    return [
        ...problemIf(
            priorityClassName !== undefined && priorityClass !== undefined,
            "priorityClass",
            `conflicts with priorityClassName ${priorityClassName}; remove one of them`,
        ),
        ...problemIf(
            system && !criticalAddon,
            "priorityClassName",
            `${priorityClassName} is reserved for add-ons that the cluster cannot work without; set ` +
                "criticalAddon: true if this is one, or use another class",
        ),
        ...problemIf(
            criticalAddon && namespace !== "kube-system",
            "criticalAddon",
            `a critical add-on must be in kube-system, not in ${namespace}; set namespace: kube-system, or ` +
                "remove criticalAddon",
        ),
        ...problemIf(
            criticalAddon && !system,
            "criticalAddon",
            "has no effect without a system class; set priorityClassName: system-cluster-critical, or remove it",
        ),
    ];
};

/** Name of the class that pods use; undefined for the cluster's default. */
export function priorityName({ priorityClassName, priorityClass, name, namespace }: Priority & Identity) {
    // Prefixed, because PriorityClasses are cluster-scoped and their names must not start with "system-".
    return priorityClass === undefined ? priorityClassName : `quorate-${namespace}-${name}`;
}

/** The PriorityClass to create for the workload, if any. */
export function ownPriorityClass(args: Priority & Identity) {
    if (args.priorityClass === undefined) return undefined;
    return {
        metadata: { ...clusterWide(args), name: `quorate-${args.namespace}-${args.name}` },
        value: args.priorityClass.value,
        preemptionPolicy: args.priorityClass.preempts ? "PreemptLowerPriority" : "Never",
        description: `Pods of ${args.name} in ${args.namespace}`,
    } satisfies types.input.scheduling.v1.PriorityClass;
}
