import { z } from "zod";
import { atMost, durationWithDefault, positiveDurationWithDefault } from "../duration";
import { reservedCpuSchema, reservedMemorySchema } from "../quantity";
import { extraSettingsFields, kubeletFieldsSchema } from "./extraSettings";
import { oidcSchema } from "./oidc";
import { serviceAccountFields } from "./serviceAccounts";

export const etcdSchema = z.strictObject({
    topology: z
        .enum(["stacked", "external"])
        .default("stacked")
        .meta({
            description:
                "`stacked`: etcd members run on the control planes. `external`: they run on 3, 5 or 7 hosts with " +
                "role `etcd`, and any number of control planes is allowed.",
            later: "refused",
        }),
    quotaBackendBytes: z
        .number()
        .int()
        .min(64 * 1024 * 1024)
        .default(8 * 1024 * 1024 * 1024)
        .meta({
            description: "Database size quota. etcd rejects writes at this size.",
            unit: "bytes",
            later: "upgrade",
        }),
    /** `electionTimeout` must be at least five times as long. */
    heartbeatInterval: positiveDurationWithDefault("100ms")
        .check(atMost("10s"))
        .meta({ description: "Interval between the leader's heartbeats; `10s` or less.", later: "upgrade" }),
    /** etcd accepts at most 50 s (server/embed, `maxElectionMs`). */
    electionTimeout: positiveDurationWithDefault("1s")
        .check(atMost("50s"))
        .meta({
            description:
                "How long followers wait for a heartbeat before they elect a new leader; at least five times " +
                "`heartbeatInterval`, and `50s` or less.",
            later: "upgrade",
        }),
    ...extraSettingsFields("etcd"),
});

export const controllerManagerSchema = z.strictObject(extraSettingsFields("controllerManager"));

export const schedulerSchema = z.strictObject(extraSettingsFields("scheduler"));

export const apiServerSchema = z.strictObject({
    /**
     * Gives the load balancers time to see `/readyz` fail before the API server stops accepting requests (TRAPS 18).
     */
    shutdownDelay: durationWithDefault("10s").meta({
        description:
            "How long a terminating API server keeps serving while `/readyz` fails. Must be longer than " +
            "`endpoint.apiCheck` takes to detect the failure.",
        later: "yes",
    }),
    terminationGracePeriod: durationWithDefault("75s").meta({
        description:
            "Time until a terminating API server is killed; longer than `shutdownDelay`, at most " +
            "`kubelet.shutdownGracePeriodCriticalPods`.",
        later: "yes",
    }),
    auditLogMaxAgeDays: z.number().int().min(1).default(30).meta({
        description: "How long audit log files are kept.",
        unit: "days",
        later: "yes",
    }),
    auditLogMaxSizeMegabytes: z.number().int().min(1).default(100).meta({
        description: "Maximum size of an audit log file.",
        unit: "megabytes",
        later: "yes",
    }),
    auditLogMaxFiles: z
        .number()
        .int()
        .min(1)
        .default(10)
        .meta({ description: "Number of rotated audit log files to keep.", later: "yes" }),
    oidc: oidcSchema.optional().meta({
        description: "OpenID Connect (OIDC) issuers whose ID tokens authenticate users.",
        later: "yes",
    }),
    ...serviceAccountFields,
    ...extraSettingsFields("apiServer"),
});

const reservedSchema = (whom: string) =>
    z.strictObject({
        cpu: reservedCpuSchema.default("100m").meta({
            description: `CPU reserved for ${whom} on every node.`,
            later: "upgrade",
        }),
        memory: reservedMemorySchema.default("256Mi").meta({
            description: `Memory reserved for ${whom} on every node.`,
            later: "upgrade",
        }),
    });

export const kubeletSchema = z.strictObject({
    /** Graceful node shutdown, the fallback for a host that shuts down without a drain (TRAPS 40). */
    shutdownGracePeriod: durationWithDefault("110s").meta({
        description:
            "Time for pods to terminate when the host shuts down. Must exceed the period for critical pods " +
            "by at least 28 s, which workloads need.",
        later: "upgrade",
    }),
    shutdownGracePeriodCriticalPods: durationWithDefault("80s").meta({
        description: "The last part of `shutdownGracePeriod`, reserved for critical pods.",
        later: "upgrade",
    }),
    systemReserved: reservedSchema("the system").prefault({}),
    kubeReserved: reservedSchema("Kubernetes").prefault({}),
    /** Since Kubernetes 1.35, kubelet refuses cgroup v1 by default. */
    allowCgroupV1: z.boolean().default(false).meta({ description: "Accepts hosts with cgroup v1.", later: "upgrade" }),
    extraConfig: kubeletFieldsSchema.optional().meta({
        description:
            "Fields of the KubeletConfiguration of every node, such as `maxPods`. Fields that quorate manages are " +
            "refused. `pulumi up` applies fields that cannot affect running pods, one kubelet at a time, and stages " +
            "all others for a drain by `quorate upgrade`.",
        later: "yes",
    }),
});
