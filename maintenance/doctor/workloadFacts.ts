import type { V1Pod } from "@kubernetes/client-node";
import { INVENTORY_RECORD } from "../../model/inventory";
import type { ApiCaller } from "../adapters/kubernetes/apiCaller";
import { readBody, readJson } from "../adapters/kubernetes/apiRead";
import { budgetRefusals } from "../adapters/kubernetes/budgetRefusals";
import { freshReads, METADATA_ONLY, type Resources } from "../adapters/kubernetes/clusterReads";
import { openNodeControl } from "../adapters/kubernetes/nodeControl";
import { nodeManagerOf } from "../adapters/kubernetes/nodeManagers";
import { isForbidden, partialReads } from "../adapters/kubernetes/partialReads";
import { openPodControl } from "../adapters/kubernetes/podControl";
import { openRolloutControl } from "../adapters/kubernetes/rolloutControl";
import { sharedReads } from "../adapters/kubernetes/sharedReads";
import { systemClock } from "../base/clock";
import type { ServingPod } from "../cluster/pods";
import { baselineOf } from "../cluster/runBaseline";
import type { PodFacts } from "../facts/disruption/disruptionFacts";
import type { ImpactFacts } from "../facts/disruption/gatherImpactFacts";
import { cpuRequestWarnings } from "./cpuRequests";
import type { Diagnosis } from "./diagnosis";
import { listedIn } from "../adapters/kubernetes/listResponse";

const INVENTORY_PATH = `/api/v1/namespaces/kube-system/configmaps/${INVENTORY_RECORD.name}`;

/** What GET requests alone reveal about a drain of each node. */
export interface WorkloadFacts extends PodFacts, ImpactFacts {
    /** The only namespace that was read; undefined for all. */
    readonly namespace: string | undefined;
    /** Why resources could not be read. The other facts treat them as empty. */
    readonly failures: ReadonlyMap<keyof Resources, string>;
    /** The tool that manages the nodes, such as k3s or EKS, if quorate does not maintain such clusters. */
    readonly manager: string | undefined;
    /** Whether quorate is known to have created the cluster. */
    readonly isOwnCluster: boolean;
    readonly serving: readonly ServingPod[];
    readonly warnings: readonly Diagnosis[];
}

/** Whether the credentials may list the pods of all namespaces. @throws if the API is unreachable, or rejects the credentials */
export async function mayListAllPods(api: ApiCaller): Promise<boolean> {
    try {
        const body = await readBody(api, { path: "/api/v1/pods", query: { limit: "1" }, accept: METADATA_ONLY });
        listedIn(JSON.parse(body.toString()), "pods");
        return true;
    } catch (error) {
        if (isForbidden(error)) return false;
        throw error;
    }
}

/** Sends only GET requests: a dry run needs the permission to write, and is a write in the audit log. Never throws. */
export async function gatherWorkloadFacts(api: ApiCaller, namespace?: string): Promise<WorkloadFacts> {
    const partial = partialReads(freshReads(api), namespace);
    // With a stopped clock no list expires, so all rules see the same objects.
    const reads = sharedReads(partial, { ...systemClock, monotonic: () => 0 });
    const control = openPodControl(api, reads);
    const [allPods, allNodes] = await Promise.all([reads.list("v1/pods"), reads.list("v1/nodes")]);
    const names = [...new Set(allPods.flatMap(({ spec }) => spec?.nodeName ?? []))];
    const pods = await control.evictable(names);
    const [nodes, obstacles, budgets, risks, singles, serving] = await Promise.all([
        openNodeControl(api, reads).list(),
        control.obstacles(names),
        control.budgets(),
        control.risks(pods),
        openRolloutControl(api, reads).singles(pods),
        control.serving(names),
    ]);
    const blocked = await budgetRefusals(reads, pods, budgets);
    return {
        ...{ namespace, nodes, pods, obstacles, budgets, blocked, risks, singles, serving },
        baseline: baselineOf([]),
        failures: partial.failures,
        manager: await managerOf(api, allNodes),
        isOwnCluster: await readBody(api, { path: INVENTORY_PATH }).then(Boolean, () => false),
        warnings: cpuRequestWarnings(allPods as readonly V1Pod[]),
    };
}

/** If nodes cannot be listed, the API server's version, which any user may read, identifies most of these tools. */
async function managerOf(api: ApiCaller, nodes: readonly Resources["v1/nodes"][]): Promise<string | undefined> {
    if (nodes.length > 0) return nodes.map(nodeManagerOf).find(Boolean)?.name;
    const version = await readJson<{ gitVersion: string }>(api, "/version").catch(() => undefined);
    return version && nodeManagerOf({ status: { nodeInfo: { kubeletVersion: version.gitVersion } } })?.name;
}
