import { z } from "zod";
import { Duration } from "./duration";
import { parses, storedName, storedText } from "./storedValues";

/** An entry of `healthChecks`, as the inventory stores it. */
export const storedResourceCheck = z.object({
    name: storedName,
    enabled: z.boolean().exactOptional(),
    apiVersion: z.string().exactOptional(),
    kind: z.string().exactOptional(),
    namespace: z.string().exactOptional(),
    objectName: z.string().exactOptional(),
    selector: z.record(z.string(), z.string()).exactOptional(),
    expression: z.string().exactOptional(),
    updateField: z.string().exactOptional(),
    timeout: storedText("a duration", (text) => parses(() => Duration.parse(text))).exactOptional(),
});

type Declared = z.output<typeof storedResourceCheck>;
type Definition = Declared & Required<Pick<Declared, "apiVersion" | "kind" | "expression">>;

/** A condition that Kubernetes objects must meet before a node is drained. */
export interface ResourceCheck extends Omit<Definition, "timeout"> {
    readonly timeout: Duration;
    /** It applies only if the cluster serves its kind. */
    readonly isBuiltIn: boolean;
}

/** How long a run waits by default for a health check, and for a pod that is bound to its node. */
export const HEALTH_TIMEOUT = Duration.parse("30m");

/** Ceph health codes that say nothing about missing copies or daemons. */
const HARMLESS_CEPH_WARNINGS = [
    "AUTH_INSECURE_GLOBAL_ID_RECLAIM",
    "AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED",
    "BLUESTORE_SLOW_OP_ALERT",
    "LARGE_OMAP_OBJECTS",
    "MANY_OBJECTS_PER_PG",
    "MON_DISK_LOW",
    "OSDMAP_FLAGS",
    "OSD_FLAGS",
    "PG_NOT_DEEP_SCRUBBED",
    "PG_NOT_SCRUBBED",
    "POOL_APP_NOT_ENABLED",
    "POOL_TOO_FEW_PGS",
    "POOL_TOO_MANY_PGS",
    "RECENT_CRASH",
    "RECENT_MGR_MODULE_CRASH",
    "TOO_FEW_PGS",
    "TOO_MANY_PGS",
];

/** The checks that need no configuration. */
export const BUILT_IN_CHECKS: readonly Definition[] = [
    {
        name: "rook-ceph",
        apiVersion: "ceph.rook.io/v1",
        kind: "CephCluster",
        expression: `status.ceph.health == "HEALTH_OK" || status.ceph.health == "HEALTH_WARN" &&
            size(status.ceph.?details.orValue({})) > 0 &&
            status.ceph.details.all(code, code in ${JSON.stringify(HARMLESS_CEPH_WARNINGS)} &&
                !status.ceph.details[code].?message.orValue("").matches("noup|nodown|norecover|nobackfill|pause"))`,
        updateField: "status.ceph.lastChecked",
    },
    {
        name: "longhorn",
        apiVersion: "longhorn.io/v1beta2",
        kind: "Volume",
        expression: '!(status.?robustness.orValue("") in ["degraded", "faulted"])',
    },
    {
        name: "cloudnative-pg",
        apiVersion: "postgresql.cnpg.io/v1",
        kind: "Cluster",
        expression: `status.?readyInstances.orValue(0) == spec.instances && status.phase == "Cluster in healthy state" ||
            metadata.?annotations[?"cnpg.io/hibernation"].orValue("") == "on"`,
    },
];

/** The enabled checks of a cluster. An entry with the name of a built-in check overrides single fields of it. */
export function resourceChecks(declared: readonly Declared[] = []): ResourceCheck[] {
    const names = new Set([...BUILT_IN_CHECKS, ...declared].map(({ name }) => name));
    return [...names].flatMap((name) => {
        const [builtIn, own] = [BUILT_IN_CHECKS, declared].map((all) => all.find((check) => check.name === name));
        const check = { name, apiVersion: "", kind: "", expression: "", ...builtIn, ...own };
        const timeout = check.timeout === undefined ? HEALTH_TIMEOUT : Duration.parse(check.timeout);
        return check.enabled === false ? [] : [{ ...check, timeout, isBuiltIn: builtIn !== undefined }];
    });
}
