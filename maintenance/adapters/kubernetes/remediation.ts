import type { V1LabelSelector, V1Node } from "@kubernetes/client-node";
import { type NodeHealthCheck, REMEDIATION_EXCLUSION, type Remediators } from "../../ports/nodes";
import { orUndefined, isForbidden } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { readJson } from "./client/apiRequests";
import type { ClusterReads } from "../../ports/clusterReads";
import { labelTest } from "../../drain/objects/labelSelector";
import { listPages } from "./client/freshReads";

const MEDIK8S = "/apis/remediation.medik8s.io/v1alpha1";
/** Cluster API sets these on the Node of each Machine. */
const MACHINE = { name: "cluster.x-k8s.io/machine", namespace: "cluster.x-k8s.io/cluster-namespace" } as const;

interface NodeHealthCheckObject {
    readonly metadata: { readonly name: string };
    readonly spec?: { readonly selector?: V1LabelSelector; readonly pauseRequests?: readonly string[] };
    readonly status?: {
        readonly phase?: string;
        readonly unhealthyNodes?: readonly {
            readonly name: string;
            readonly remediations?: readonly unknown[];
            /** Set once the node has recovered. */
            readonly conditionsHealthyTimestamp?: string;
        }[];
    };
}

/** The controllers that fence or replace a node that stays NotReady. */
export async function readRemediators(api: ApiCaller, reads: Pick<ClusterReads, "list">): Promise<Remediators> {
    const [checks, nodes] = await Promise.all([listHealthChecks(api), reads.list("v1/nodes")]);
    return {
        healthChecks: checks === "forbidden" ? checks : checks.filter(isActive).map((check) => view(check, nodes)),
        machines: nodes.flatMap(({ metadata: { name: node = "", annotations = {} } = {} }) => {
            const [name, namespace] = [annotations[MACHINE.name], annotations[MACHINE.namespace]];
            return name === undefined || namespace === undefined ? [] : [{ node, name, namespace }];
        }),
    };
}

/** Discovery comes first: it is open to every user, while a list is forbidden even if its resource does not exist. */
async function listHealthChecks(api: ApiCaller): Promise<readonly NodeHealthCheckObject[] | "forbidden"> {
    try {
        if ((await orUndefined(readJson(api, MEDIK8S))) === undefined) return [];
        return (
            (await orUndefined(listPages<NodeHealthCheckObject>(api, { path: `${MEDIK8S}/nodehealthchecks` }))) ?? []
        );
    } catch (error) {
        if (isForbidden(error)) return "forbidden";
        throw error;
    }
}

/** The operator does not update the unhealthy nodes of a paused or disabled check. */
function isActive({ spec, status }: NodeHealthCheckObject): boolean {
    return (spec?.pauseRequests ?? []).length === 0 && status?.phase !== "Disabled";
}

function view({ metadata, spec, status }: NodeHealthCheckObject, nodes: readonly V1Node[]): NodeHealthCheck {
    const selects = labelTest(spec?.selector ?? {});
    return {
        name: metadata.name,
        nodes: nodes
            .filter((node) => selects(node.metadata?.labels ?? {}))
            .map((node) => ({
                name: node.metadata?.name ?? "",
                exclusion: node.metadata?.labels?.[REMEDIATION_EXCLUSION.label],
            })),
        remediating: (status?.unhealthyNodes ?? [])
            .filter((node) => (node.remediations ?? []).length > 0 && node.conditionsHealthyTimestamp === undefined)
            .map(({ name }) => name),
    };
}
