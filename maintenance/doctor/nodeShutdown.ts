import type { V1Pod } from "@kubernetes/client-node";
import { OUT_OF_SERVICE_TAINT } from "../ports/nodes";
import type { Cause } from "./diagnosis";
import type { Examination } from "./examination";

const TAINT = OUT_OF_SERVICE_TAINT.key;

/**
 * Diagnoses a terminating pod on an unresponsive host, whose name or volumes its replacement needs. The cause may also
 * be a network partition, in which case the out-of-service taint would start a second writer. Pure.
 */
export function nodeShutdownCause(
    { metadata, spec }: V1Pod,
    { inventory, nodes, hosts }: Examination,
): Cause | undefined {
    const name = spec?.nodeName ?? "";
    if (metadata?.deletionTimestamp === undefined || typeof hosts[name] === "object") return undefined;
    const isStateful =
        metadata.ownerReferences?.some(({ kind }) => kind === "StatefulSet") ||
        spec?.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim);
    const node = nodes.find((each) => each.metadata?.name === name);
    const ready = node?.status?.conditions?.find(({ type }) => type === "Ready");
    if (!isStateful || ready?.status !== "Unknown" || node?.spec?.taints?.some(({ key }) => key === TAINT))
        return undefined;
    const host = inventory.hosts.find((each) => each.name === name);
    return {
        rule: "node-shutdown",
        cause: `it stays Terminating and can block its replacement, because ${name} cannot confirm that it has stopped`,
        evidence: [`${name} has Ready=Unknown, and no ${TAINT} taint`],
        next: host?.power
            ? `run \`quorate fence ${name}\`, which turns the host off and releases its pods, or \`quorate repair ${name}\`, which also returns it`
            : `turn ${name} off, then run \`quorate fence ${name} --is-off\`; on a running host that can corrupt data`,
    };
}
