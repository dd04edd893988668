import { z } from "zod";

/**
 * By run ID, what a run may have broken. It must recover before a later run may use the cluster's state as its
 * baseline.
 */
export const faultRecordSchema = z.record(
    z.string(),
    z.object({
        /** Nodes that the run took out of service, with the DaemonSet and static pods that were not ready before. */
        nodes: z.array(
            z.object({
                host: z.string(),
                unready: z.array(z.string()),
                /**
                 * The ingress backends in which the node was already down. Only for runs whose baseline tolerates such
                 * servers.
                 */
                downIn: z.array(z.string()).optional(),
                /**
                 * What the node reached on the pod network before the run. Only with the operator's own CNI plugin, and
                 * only until the run has verified the node.
                 */
                reached: z
                    .object({ dns: z.boolean(), silentNodes: z.array(z.string()).readonly().optional() })
                    .optional(),
            }),
        ),
        /** Warnings of health checks: those from before the run and, once it has ended, those that it left. */
        warnings: z.object({ before: z.array(z.string()), left: z.array(z.string()).optional() }).optional(),
        workloads: z.array(
            z.object({
                /** The last node that the run evicted it from. */
                host: z.string(),
                namespace: z.string(),
                owner: z.string(),
                /** By default, all of its pods were ready. */
                readyBefore: z.number().optional(),
                /** A custom resource that binds its pods and guards them with a PDB, so it must replace a missing one. */
                isGuarded: z.boolean().optional(),
            }),
        ),
    }),
);

/** See {@link faultRecordSchema}. */
export type FaultRecord = z.output<typeof faultRecordSchema>;

/** What one run has disrupted and not seen recover. */
export type Disrupted = FaultRecord[string];

/** ConfigMap `quorate-faults` in kube-system. Only the holder of the cluster lock writes it. */
export interface FaultStore {
    /** @throws StoredFormatError if it is damaged or newer */
    read(): Promise<FaultRecord>;
    /** An empty record deletes the ConfigMap. */
    write(record: FaultRecord): Promise<void>;
}
