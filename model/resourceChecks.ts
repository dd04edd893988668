import { z } from "zod";
import { Duration } from "./duration";
import { type Fields, fieldValue } from "./expression";
import { gateKind, storedGate } from "./gates";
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
    allowEmpty: z.boolean().exactOptional(),
    expression: z.string().exactOptional(),
    updateField: z.string().exactOptional(),
    ...storedGate.shape,
    timeout: storedText("a duration", (text) => parses(() => Duration.parse(text))).exactOptional(),
});

type DeclaredCheck = z.output<typeof storedResourceCheck>;
type Definition = DeclaredCheck &
    Required<Pick<DeclaredCheck, "apiVersion" | "kind" | "expression">> & {
        /** Only of a built-in check: what is wrong with an object that meets the expression. A run stops for a new one. */
        readonly warnings?: ((object: Fields) => string[]) | undefined;
    };

/** A condition that Kubernetes objects must meet before a node is drained. */
export interface ResourceCheck extends Omit<Definition, "timeout"> {
    readonly timeout: Duration;
    /** It selects the objects of a built-in check, so it applies only if the cluster has any. */
    readonly isBuiltIn: boolean;
}

/** How long a run waits by default for a health check, and for a pod that is bound to its node. */
export const HEALTH_TIMEOUT = Duration.parse("30m");

/** Parts of the Ceph health codes for a missing copy or daemon, or for a recovery that cannot finish. */
const CEPH_DEGRADED =
    "_DOWN|DEGRADED|DAMAGE|UNFOUND|UNREACHABLE|NETSPLIT|AVAILABILITY|REDUNDANCY|(_|BACKFILL)FULL|TOO_FEW_OSDS|FAILED_MDS|INSUFFICIENT_STANDBY|LESS_THAN_MAX";
/** Parts of the CloudNativePG phases in which an instance is down or about to stop, whatever the count says. */
const POSTGRES_DISRUPTED = "Switchover|Failing over|Upgrading|being restarted|to become active|unrecoverable";

/** The keys that say which objects a check reads. */
const SELECTING = ["apiVersion", "kind", "namespace", "objectName", "selector"] as const;

/** The checks that need no configuration. */
export const BUILT_IN_CHECKS: readonly Definition[] = [
    {
        name: "rook-ceph",
        apiVersion: "ceph.rook.io/v1",
        kind: "CephCluster",
        expression: `status.ceph.health == "HEALTH_OK" || status.ceph.health == "HEALTH_WARN" &&
            size(status.ceph.?details.orValue({})) > 0 &&
            status.ceph.details.all(code, !code.matches("${CEPH_DEGRADED}") &&
                !status.ceph.details[code].?message.orValue("").matches("noup|nodown|norecover|nobackfill|pause"))`,
        warnings: (object) => Object.keys(fieldValue(object, "status.ceph.details") ?? {}),
        updateField: "status.ceph.lastChecked",
    },
    {
        name: "longhorn",
        apiVersion: "longhorn.io/v1beta2",
        kind: "Volume",
        expression: `status.?robustness.orValue("") == "healthy" ||
            status.?state.orValue("") != "attached" && !(status.?robustness.orValue("") in ["degraded", "faulted"])`,
    },
    {
        name: "cloudnative-pg",
        apiVersion: "postgresql.cnpg.io/v1",
        kind: "Cluster",
        expression: `status.?readyInstances.orValue(0) == spec.instances && !status.phase.matches("${POSTGRES_DISRUPTED}") &&
            status.?currentPrimary.orValue("") == status.?targetPrimary.orValue("") ||
            metadata.?annotations[?"cnpg.io/hibernation"].orValue("") == "on"`,
        warnings(object) {
            const phase = fieldValue(object, "status.phase");
            return typeof phase === "string" && phase !== "Cluster in healthy state" ? [phase] : [];
        },
    },
];

/** The enabled checks on objects. An entry with the name of a built-in check overrides single fields of it. */
export function resourceChecks(declared: readonly DeclaredCheck[] = []): ResourceCheck[] {
    const names = new Set([...BUILT_IN_CHECKS, ...declared.filter((each) => !gateKind(each))].map(({ name }) => name));
    return [...names].flatMap((name) => {
        const builtIn = BUILT_IN_CHECKS.find((check) => check.name === name);
        const own = declared.find((check) => check.name === name);
        const check = { name, apiVersion: "", kind: "", expression: "", ...builtIn, ...own };
        const timeout = check.timeout === undefined ? HEALTH_TIMEOUT : Duration.parse(check.timeout);
        const isBuiltIn = builtIn !== undefined && SELECTING.every((key) => check[key] === builtIn[key]);
        const warnings = own?.expression === undefined ? builtIn?.warnings : undefined;
        return check.enabled === false ? [] : [{ ...check, timeout, isBuiltIn, warnings }];
    });
}
