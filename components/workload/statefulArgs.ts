import { z } from "zod";
import { folderSchema } from "../../model/fields";
import { memorySchema } from "../../model/quantity";
import { repeated } from "../../model/repeated";
import { spreadSchema } from "../../model/spread";
import type { ArgsReader, ArgsWithInputs } from "./argsWithInputs";
import { requiredBecause, objectName, otherObject, type WithoutName } from "./fields";
import { type KubernetesArgs, misplacedKeyAdvice } from "./kubernetesFields";
import { replicatedFields } from "./replicated";
import { REPLICATED_RULES, volumeProblems } from "./replicatedRules";

const volumeSchema = z.strictObject({
    /** Name of the volume, and the prefix of its PVC names. */
    name: objectName(),
    /** Directory where the volume is mounted in the container. */
    mountPath: folderSchema,
    /** Storage that each replica requests, for example `10Gi`. */
    size: memorySchema,
    /** StorageClass; defaults to the cluster's default class. */
    storageClass: otherObject.optional(),
    /** Whether one node or only one pod can use the volume at a time. */
    accessMode: z.enum(["ReadWriteOnce", "ReadWriteOncePod"]).default("ReadWriteOnce"),
});

const NO_VOLUMES = "list the volumes, write [] for none, or use HaWorkload for a stateless application";

const fields = z.strictObject({
    /** Kubernetes labels each pod with the name plus 11 characters, and a label has at most 63. */
    name: objectName(52),
    ...replicatedFields,
    /**
     * How replicas are spread. Only preferred by default: a pod can run only where its volume is, and must not wait for
     * another node.
     */
    spread: spreadSchema("preferred"),
    /** Volumes that each replica gets. They are retained when replicas or the whole workload are deleted. */
    volumes: z.array(volumeSchema, { error: requiredBecause(NO_VOLUMES) }),
    /**
     * `OrderedReady` starts replicas one at a time. `Parallel` starts them concurrently, for applications that need a
     * quorum to start.
     */
    podManagement: z.enum(["OrderedReady", "Parallel"]).default("OrderedReady"),
    /**
     * Whether three replicas or more need a majority to work. A preview then warns if `maxUnavailable`, or too few nodes
     * in the program's HaCluster, let a drain evict it.
     */
    quorum: z.boolean().default(true),
});

/** The validated arguments of a stateful workload, with defaults. */
export type StatefulWorkload = z.output<typeof fields>;

/** The arguments of {@link HaStatefulWorkload} without Outputs. */
export interface PlainStatefulArgs extends WithoutName<z.input<typeof fields>> {
    /** Name of the objects; defaults to the component's name. */
    readonly name?: string;
}

const PLAIN = ["pod", "priorityClass", "service"] as const;

/** The arguments of {@link HaStatefulWorkload}. Each may be an Output, unless it decides which resources are created. */
export type HaStatefulWorkloadArgs = ArgsWithInputs<
    Omit<PlainStatefulArgs, keyof KubernetesArgs>,
    (typeof PLAIN)[number]
> &
    KubernetesArgs;

/** How {@link HaStatefulWorkload} reads its arguments. */
export const STATEFUL_READER: ArgsReader<StatefulWorkload> = {
    component: "HaStatefulWorkload",
    fields,
    rules: [
        ...REPLICATED_RULES,
        volumesDiffer,
        (args) => volumeProblems(args, () => args.volumes.map(({ name }) => name)),
    ],
    plain: PLAIN,
    advice: misplacedKeyAdvice,
};

function volumesDiffer({ volumes }: StatefulWorkload) {
    return [...repeated("volumes", volumes, "name"), ...repeated("volumes", volumes, "mountPath")];
}
