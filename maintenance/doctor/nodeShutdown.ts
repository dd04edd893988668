import type { V1Pod } from "@kubernetes/client-node";
import type { Cause } from "./diagnosis";
import type { Examination } from "./examination";

const TAINT = "node.kubernetes.io/out-of-service";

/**
 * A terminating pod that keeps its name or its volumes from its replacement, on a host that shows no sign of life. Only the
 * operator can tell a power loss from a network partition, in which the taint would start a second writer. Pure.
 */
export function nodeShutdownCause({ metadata, spec }: V1Pod, { nodes, hosts }: Examination): Cause | undefined {
    const name = spec?.nodeName ?? "";
    if (metadata?.deletionTimestamp === undefined || typeof hosts[name] === "object") return undefined;
    const isStateful =
        metadata.ownerReferences?.some(({ kind }) => kind === "StatefulSet") ||
        spec?.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim);
    const node = nodes.find((each) => each.metadata?.name === name);
    const ready = node?.status?.conditions?.find(({ type }) => type === "Ready");
    if (!isStateful || ready?.status !== "Unknown" || node?.spec?.taints?.some(({ key }) => key === TAINT))
        return undefined;
    return {
        rule: "node-shutdown",
        cause: `it stays Terminating and can block its replacement, because ${name} cannot confirm that it has stopped`,
        evidence: [`${name} has Ready=Unknown, and no ${TAINT} taint`],
        next:
            `only if ${name} is powered off, run \`kubectl taint node ${name} ${TAINT}=nodeshutdown:NoExecute\`, ` +
            "and remove the taint when the host is back; on a running host it can corrupt data",
    };
}
