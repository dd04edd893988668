import { z } from "zod";
import { type ClusterInventory, type DrainedHost, FENCE_STAGES, hasApiServer, hasMember } from "../../model/inventory";
import { verbatim } from "../base/verbatim";

/**
 * The drained hosts by name, with what `quorate undrain` needs to return each. It may run days later, on another
 * machine.
 */
export const drainRecordSchema = z.record(
    z.string(),
    z.looseObject({
        by: z.string(),
        reason: z.string(),
        since: z.string(),
        runId: z.string(),
        bootId: z.string(),
        /** Its DaemonSet and static pods that were not ready before the drain. */
        unready: z.array(z.string()),
        /** The ingress backends in which it was down before the drain. */
        downIn: z.array(z.string()),
        /** The journal notes that the verification needs. */
        notes: z.record(z.string(), z.string()),
        /** Only for a host that `quorate repair` reboots over SSH: the boot in which its kubelet has failed. */
        hungBootId: z.string().optional(),
        /**
         * Only for a host that `quorate fence` has declared dead. `method` is who powers it off, and `unattended` marks
         * a repair by a timer.
         */
        fence: z
            .looseObject({
                stage: z.enum(FENCE_STAGES),
                method: z.enum(["agent", "operator"]),
                unattended: z.literal(true).optional(),
                /** Of the power settings that the agent has used. */
                settingsHash: z.string().optional(),
                /** The boot whose pods were released. The host must not return with it. */
                bootId: z.string().optional(),
                /** When a command last started to turn the host on. */
                startedAt: z.string().optional(),
            })
            .optional(),
    }),
);

/** The `by` of a host that an aborted run has left out of service. */
export const ABANDONED_BY = "quorate abort";

/** See {@link drainRecordSchema}. */
export type DrainRecord = z.output<typeof drainRecordSchema>;

/** How far the fence of a host has come. */
export type Fence = NonNullable<DrainRecord[string]["fence"]>;

/** ConfigMap `quorate-drained` in kube-system. Only the holder of the cluster lock writes it. */
export interface DrainStore {
    /** @throws StoredFormatError if it is damaged or newer */
    read(): Promise<DrainRecord>;
    /** An empty record deletes the ConfigMap. */
    write(record: DrainRecord): Promise<void>;
}

/** The services of a drained host. */
export interface DrainedServices {
    /**
     * Keeps a drained host's services down: cancels the timers that would restart them, and stops etcd and keepalived
     * units from another installer. A boot starts everything again.
     */
    hold(host: string): Promise<void>;
    /** Starts a unit that `hold` has stopped, if the host has it. */
    start(host: string, service: "etcd" | "keepalived"): Promise<void>;
}

/** The record of drained hosts, and their services. */
export interface DrainControl extends DrainStore, DrainedServices {
    /**
     * Takes the drained hosts out of rotation again, because a restarted load balancer forgets that. Only set for a run
     * that skips a drained host.
     */
    withdraw?(): Promise<void>;
}

/** The host's roles of which the cluster can lose only one instance at a time. */
export function dutiesOf(inventory: ClusterInventory, host: string): DrainedHost["duties"] {
    return [
        ...(hasApiServer(inventory, host) ? ["control plane" as const] : []),
        ...(hasMember(inventory, host) ? ["etcd member" as const] : []),
        ...(inventory.loadBalancers.some((each) => each.host === host) ? ["load balancer" as const] : []),
    ];
}

/** Marks the drained hosts as out of service. Hosts that have left the inventory do not count. */
export function markDrained(
    inventory: ClusterInventory,
    record: Readonly<Record<string, Omit<DrainedHost, "host" | "duties"> | DrainRecord[string]>>,
): ClusterInventory {
    const { hosts, outOfService = [] } = inventory;
    const drained = Object.entries(record)
        .filter(([host]) => outOfService.includes(host) || hosts.some(({ name }) => name === host))
        .map(([host, { by, reason, since, runId, fence }]) => ({
            host,
            by,
            reason,
            since,
            runId,
            ...(fence && { fence: typeof fence === "string" ? fence : fence.stage }),
            duties: dutiesOf(inventory, host),
        }));
    if (drained.length === 0) return inventory;
    return { ...inventory, drained, outOfService: [...new Set([...outOfService, ...drained.map(({ host }) => host)])] };
}

/** Undefined unless the inventory marks the host as drained. */
export function drainOf({ drained }: Pick<ClusterInventory, "drained">, name: string): DrainedHost | undefined {
    return drained?.find(({ host }) => host === name);
}

/** As in `drained by ann@bastion at 2026-11-21T12:00:00Z (new disk)`. */
export function drainedText({
    by,
    since,
    reason,
    fence,
}: Pick<DrainedHost, "by" | "since" | "reason"> & { readonly fence?: unknown }): string {
    return `${fence ? "fenced" : "drained"} by ${by} at ${since}${reason && ` (${verbatim(reason)})`}`;
}
