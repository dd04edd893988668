import type { Resources } from "../ports/clusterReads";
import { NO_PERMISSION } from "../adapters/kubernetes/client/partialReads";
import { liveFactsOf } from "../drain/checks/liveFacts";
import { ownerKey } from "../drain/objects/podOwners";
import type { FailingPods } from "./failingPods";
import { RULE_INPUTS, type WorkloadFacts } from "./workloadFacts";
import { type Exemptions, type NotChecked, type WorkloadVerdict, workloadVerdict } from "./workloadVerdict";

/** The result of `quorate doctor` with only a kubeconfig, as `-o json` prints it. */
export interface WorkloadReport extends WorkloadVerdict {
    readonly schemaVersion: number;
    readonly context: string;
    /** Only if no other namespace was checked. */
    readonly namespace?: string | undefined;
    /** Missing if they cannot be listed. */
    readonly nodes?: number | undefined;
    readonly workloads?: number | undefined;
    /** Why pods fail now. */
    readonly findings: FailingPods["findings"];
    readonly next: string;
}

/** How the cluster was selected. */
export interface WorkloadRequest extends Pick<Exemptions, "configuration"> {
    readonly context: string;
    /** The namespace is the context's, because the pods of all namespaces may not be listed. */
    readonly isConfined: boolean;
}

/** By resource, what cannot be checked if it cannot be read. */
const NEEDED_FOR: Partial<Record<keyof Resources, string>> = {
    "v1/pods": "any workload",
    "v1/nodes": "capacity, and pods that can run on only one node",
    "v1/persistentvolumes": "volumes that tie a pod to its node, or that it leaves behind",
    "v1/persistentvolumeclaims": "volumes that rule out a surge",
    "networking.k8s.io/v1/networkpolicies": "policies that rule out a surge",
    "v1/resourcequotas": "quotas that would reject new pods",
    "v1/services": "which containers serve requests, and traffic policies",
    "v1/namespaces": "pods of namespaces that are being deleted",
    "apps/v1/daemonsets": "DaemonSets",
    "autoscaling/v2/horizontalpodautoscalers": "the replicas of autoscaled workloads",
    "autoscaling.k8s.io/v1/verticalpodautoscalers": "autoscalers that conflict",
    "keda.sh/v1alpha1/scaledobjects": "the replicas of autoscaled workloads",
    "networking.k8s.io/v1/ingresses": "which workloads have a route",
    "gateway.networking.k8s.io/v1/grpcroutes": "which workloads have a route",
    "gateway.networking.k8s.io/v1/httproutes": "which workloads have a route",
    "batch/v1/cronjobs": "CronJobs",
    "batch/v1/jobs": "Jobs that fail at an eviction",
    "discovery.k8s.io/v1/endpointslices": "preStop hooks, and DaemonSets behind a Service",
    "policy/v1/poddisruptionbudgets": "PodDisruptionBudgets",
};
/** What cannot be checked without any other resource: those are all owners of pods. */
const REPLICAS = "the number of replicas that a workload should have";

const ALWAYS: readonly NotChecked[] = [
    { what: "webhooks and policies that reject evictions or new pods", why: "needs a server-side dry run" },
    { what: "hosts, etcd and load balancers", why: "needs SSH" },
];

/** Pure. */
export function workloadReport(facts: WorkloadFacts, failing: FailingPods, request: WorkloadRequest): WorkloadReport {
    const { namespace, failures, pods, nodes } = facts;
    const workloads = new Set(pods.map((pod) => (pod.owner === "" ? pod.uid : ownerKey(pod))));
    const hasPods = !failures.has("v1/pods");
    const verdict = liveVerdict(facts, request.configuration);
    return {
        schemaVersion: 1,
        context: request.context,
        namespace,
        nodes: failures.has("v1/nodes") ? undefined : nodes.length,
        workloads: hasPods ? workloads.size : undefined,
        ...verdict,
        complete: verdict.complete && !request.isConfined,
        notChecked: [...otherNamespaces(facts, request), ...verdict.notChecked, ...failing.notChecked, ...ALWAYS],
        findings: failing.findings,
        next: nextStep(facts),
    };
}

/** The workload rules on a cluster's objects and facts. Pure. */
export function liveVerdict(facts: WorkloadFacts, configuration: Exemptions["configuration"]): WorkloadVerdict {
    const { objects, failures, disposable } = facts;
    const unreadKinds = [...failures.keys()].flatMap((resource) => RULE_INPUTS.get(resource) ?? []);
    const verdict = workloadVerdict(objects, { live: liveFactsOf(facts), unreadKinds, configuration, disposable });
    return {
        ...verdict,
        complete: verdict.complete && failures.size === 0,
        notChecked: [...unread(facts), ...verdict.notChecked],
    };
}

function otherNamespaces({ namespace }: WorkloadFacts, { isConfined }: WorkloadRequest): NotChecked[] {
    const why = isConfined ? "no permission to list the pods of all namespaces" : "--namespace";
    return namespace === undefined ? [] : [{ what: "other namespaces, and capacity", why }];
}

function unread({ failures }: WorkloadFacts): NotChecked[] {
    // If pods cannot be read, report only that.
    const relevant = [...failures].filter(([resource]) => resource === "v1/pods" || !failures.has("v1/pods")).sort();
    return [...Map.groupBy(relevant, ([resource]) => NEEDED_FOR[resource] ?? REPLICAS)].map(([what, same]) => ({
        what,
        why: same.map(([, reason]) => reason).join("; "),
    }));
}

function nextStep({ failures, manager, isOwnCluster }: WorkloadFacts): string {
    const unlisted = failures.get("v1/pods");
    if (unlisted?.startsWith(NO_PERMISSION))
        return "name a namespace whose pods you may list: `quorate doctor --namespace NAME`";
    if (unlisted !== undefined) return "run `quorate doctor` again when the API server responds";
    if (manager !== undefined)
        return `run \`quorate doctor\` again before maintenance; quorate does not reboot ${manager} nodes`;
    if (isOwnCluster) return "run `quorate doctor --stack NAME`, which also checks the hosts";
    return "with an admin kubeconfig and SSH to the hosts, run `quorate discover --save cluster.yaml`";
}
