import type { types } from "@pulumi/kubernetes";
import { z } from "zod";
import { type Rule, problemIf } from "../../model/rules";
import { requiredBecause } from "./fields";
import { amountOf, cpuSchema, memorySchema } from "../../model/quantity";

const amounts = z.strictObject({ cpu: cpuSchema, memory: memorySchema });

/** A container's resources, by QoS class. */
export const resourcesSchema = z.discriminatedUnion(
    "qos",
    [
        /** Requests equal limits. Evicted last under node pressure. */
        z.strictObject({ qos: z.literal("guaranteed"), cpu: cpuSchema, memory: memorySchema }),
        /** Requests, and more while the node has capacity. Memory needs a limit, because it cannot be reclaimed. */
        z.strictObject({
            qos: z.literal("burstable"),
            requests: amounts,
            limits: z.strictObject({ cpu: cpuSchema.optional(), memory: memorySchema }),
        }),
        /** No requests or limits. Evicted first under node pressure. */
        z.strictObject({ qos: z.literal("bestEffort") }),
    ],
    {
        error: (issue) =>
            requiredBecause("write { qos: ... } with guaranteed, burstable or bestEffort")(issue) ??
            "has no known class; write qos: guaranteed, burstable or bestEffort",
    },
);
export type Resources = z.output<typeof resourcesSchema>;

/** A Burstable container's limits must be above its requests. */
export const burstableExceedsRequests: Rule<{ readonly resources: Resources }> = ({ resources }) => {
    if (resources.qos !== "burstable") return [];
    const { requests, limits } = resources;
    const above = (["cpu", "memory"] as const).flatMap((key) => {
        const limit = limits[key];
        return problemIf(
            limit !== undefined && amount(limit) < amount(requests[key]),
            `resources.limits.${key}`,
            `${limit} is less than the ${requests[key]} requested; write at least as much`,
        );
    });
    const equal = limits.cpu !== undefined && amount(limits.cpu) === amount(requests.cpu);
    return [
        ...above,
        ...problemIf(
            equal && amount(limits.memory) === amount(requests.memory),
            "resources.qos",
            "burstable with limits equal to requests is the QoS class guaranteed; set qos: guaranteed",
        ),
    ];
};

/** A validated quantity as a number. */
function amount(quantity: string): number {
    return amountOf(quantity) ?? Number.NaN;
}

/** The requests and limits that give a pod the requested QoS class. */
export function resourceRequirements(resources: Resources) {
    switch (resources.qos) {
        case "guaranteed": {
            const { cpu, memory } = resources;
            return { requests: { cpu, memory }, limits: { cpu, memory } };
        }
        case "burstable": {
            const { cpu, memory } = resources.limits;
            return { requests: resources.requests, limits: { ...(cpu !== undefined && { cpu }), memory } };
        }
        case "bestEffort":
            return {} satisfies types.input.core.v1.ResourceRequirements;
    }
}
