import { list, type FakeResponse } from "./rebootApi";

/** The API's responses, by the last part of the path. */
export type Responses = Readonly<Record<string, FakeResponse>>;

const MINUTE = 60_000;
const ago = (minutes: number) => new Date(Date.now() - minutes * MINUTE).toISOString();
/** A Node object, as the API returns it. */
export const node = (name: string, change: { labels?: object; taints?: object[] } = {}) => ({
    metadata: { name, labels: { "kubernetes.io/hostname": name, ...change.labels } },
    spec: { taints: change.taints ?? [] },
});
const onlyOn = (hostname: string) => ({
    nodeSelectorTerms: [{ matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [hostname] }] }],
});
const pod = (metadata: object = {}, spec: object = {}) => ({
    metadata: {
        name: "web-1",
        namespace: "shop",
        ownerReferences: [{ kind: "StatefulSet", name: "web", uid: "u", controller: true, apiVersion: "apps/v1" }],
        ...metadata,
    },
    spec: { nodeName: "w1", containers: [], ...spec },
    status: { phase: "Running" },
});
const ofJob = {
    finalizers: ["batch.kubernetes.io/job-tracking"],
    ownerReferences: [{ kind: "Job", name: "copy", uid: "job", controller: true, apiVersion: "batch/v1" }],
};
const ofDaemonSet = {
    ownerReferences: [{ kind: "DaemonSet", name: "logs", uid: "set", controller: true, apiVersion: "apps/v1" }],
};
const held = { ...pod({ deletionTimestamp: ago(1), finalizers: ["a/b"] }), status: { phase: "Succeeded" } };
const job = (spec: object, status: object = {}) => list({ metadata: { name: "copy", uid: "job" }, spec, status });
const claimed = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data-web-1" } }] };
const volume = (hostname: string) =>
    list({
        metadata: { name: "pv-1" },
        spec: { claimRef: { namespace: "shop", name: "data-web-1" }, nodeAffinity: { required: onlyOn(hostname) } },
    });
/** A retained volume of an earlier PVC with the same name. */
const released = {
    metadata: { name: "pv-0" },
    spec: { claimRef: { namespace: "shop", name: "data-web-1" }, nodeAffinity: { required: onlyOn("w1") } },
    status: { phase: "Released" },
};
const itemsOf = ({ body }: FakeResponse) => (body as { readonly items: readonly object[] }).items;
const quota = (used: string, hard: string) =>
    list({
        metadata: { name: "q", namespace: "shop" },
        status: { used: { cpu: used, pods: "1" }, hard: { cpu: hard } },
    });

const HOSTNAME = "kubernetes.io/hostname";
const web = { matchLabels: { app: "web" } };
/** The response to a pod list that is filtered by node: only the first pod, which is the pod under test. */
export const onlyFirst = (answer: FakeResponse) => list(...itemsOf(answer).slice(0, 1));
/** The pod under test and its sibling replicas on these nodes, all with the same scheduling rule. */
const replicas = (spec: object, ...others: readonly string[]) =>
    list(
        pod({ labels: { app: "web" } }, spec),
        ...others.map((nodeName, index) =>
            pod({ name: `other-${index}`, labels: { app: "web" } }, { ...spec, nodeName }),
        ),
    );
const withAntiAffinity = (change: object = {}) => ({
    affinity: {
        podAntiAffinity: {
            requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector: web, topologyKey: HOSTNAME, ...change }],
        },
    },
});
const spread = (change: object = {}) => ({
    topologySpreadConstraints: [
        { maxSkew: 1, topologyKey: HOSTNAME, whenUnsatisfiable: "DoNotSchedule", labelSelector: web, ...change },
    ],
});
const hostPort = { containers: [{ ports: [{ containerPort: 8080, hostPort: 80 }] }] };
const tainted = node("cp1", { taints: [{ key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" }] });

/**
 * Test cases: a title, the API objects in addition to two default workers, and the expected findings. `!` marks a
 * finding that blocks a drain.
 */
export const CASES: readonly (readonly [title: string, around: Responses, expected: readonly RegExp[]])[] = [
    ["nothing for an ordinary pod", { pods: list(pod()) }, []],
    [
        "nothing for a node-bound pod that tolerates the cordon, and so comes back",
        {
            pods: list(
                pod({}, { nodeSelector: { "kubernetes.io/hostname": "w1" }, tolerations: [{ operator: "Exists" }] }),
            ),
        },
        [],
    ],
    [
        "nothing for a pod that is terminating within its grace period",
        { pods: list(pod({ deletionTimestamp: ago(-60), finalizers: ["a/b"] })) },
        [],
    ],
    [
        "a finalizer that has blocked a pod's deletion for an hour",
        { pods: list(pod({ deletionTimestamp: ago(60), finalizers: ["example.org/guard"] })) },
        [
            /^! has been terminating for \d+ min past its grace period, held by the finalizer example.org\/guard: wait for its controller/,
        ],
    ],
    [
        "a pod that is stuck terminating",
        { pods: list(pod({ deletionTimestamp: ago(5) })) },
        [/^! has been terminating for \d+ min past its grace period: check `kubectl describe pod`/],
    ],
    [
        "a finalizer that may block a pod's deletion",
        { pods: list(pod({ finalizers: ["example.org/guard"] })) },
        [/^leaves its node only when its finalizer example.org\/guard is removed/],
    ],
    [
        "a terminated pod with a finalizer",
        { pods: list(held), namespaces: list({ metadata: { name: "shop" } }) },
        [/^has terminated, but is held by the finalizer a\/b: /],
    ],
    [
        "a namespace that is being deleted, and waits for such a pod",
        { pods: list(held), namespaces: list({ metadata: { name: "shop", deletionTimestamp: ago(1) } }) },
        [/held by the finalizer a\/b, which blocks the deletion of its namespace: /],
    ],
    ["nothing for a DaemonSet's pod without volumes", { pods: list(pod(ofDaemonSet)) }, []],
    [
        "the volumes that a DaemonSet's pod keeps attached",
        { pods: list(pod(ofDaemonSet, claimed)), persistentvolumes: volume("w1") },
        [
            /^belongs to DaemonSet logs and is not evicted, so the host reboots with the volume of shop\/data-web-1 attached: /,
        ],
    ],
    [
        "a volume that only its node can reach",
        { pods: list(pod({}, claimed)), persistentvolumes: volume("w1") },
        [/^! has the volume pv-1, which no other node can reach: move its data/],
    ],
    [
        "nothing for a volume that another node can reach",
        { pods: list(pod({}, claimed)), persistentvolumes: volume("w2") },
        [],
    ],
    [
        "nothing for a volume that an earlier PVC of the same name has left on the node",
        { pods: list(pod({}, claimed)), persistentvolumes: list(...itemsOf(volume("w2")), released) },
        [],
    ],
    [
        "a node selector that fits no other node",
        {
            pods: list(pod({}, { nodeSelector: { gpu: "yes" } })),
            nodes: list(node("w1", { labels: { gpu: "yes" } }), node("w2")),
        },
        [/^! may run on no other node by its node selector or affinity/],
    ],
    [
        "an affinity that fits no other node",
        {
            pods: list(
                pod(
                    {},
                    { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: onlyOn("w1") } } },
                ),
            ),
        },
        [/^! may run on no other node by its node selector or affinity/],
    ],
    [
        "taints on all other nodes, except temporary and tolerated taints",
        {
            pods: list(pod({}, { tolerations: [{ key: "mine", operator: "Exists" }] })),
            nodes: list(
                node("w1"),
                node("cp1", { taints: [{ key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" }] }),
                node("cp2", {
                    taints: [
                        { key: "mine", value: "x", effect: "NoExecute" },
                        { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" },
                        { key: "gpu", value: "only", effect: "NoSchedule" },
                    ],
                }),
            ),
        },
        [
            /^! does not tolerate the taints of the other nodes \(node-role.kubernetes.io\/control-plane:NoSchedule, gpu:NoSchedule\): add/,
        ],
    ],
    [
        "an anti-affinity where every node has a replica, or cannot run the pod",
        { pods: replicas(withAntiAffinity(), "w2"), nodes: list(node("w1"), node("w2"), tainted) },
        [
            /^! cannot be scheduled next to its other replicas \(required podAntiAffinity\), which run on every other eligible node: add a worker/,
        ],
    ],
    [
        "nothing for an anti-affinity where a node is free",
        { pods: replicas(withAntiAffinity(), "w2"), nodes: list(node("w1"), node("w2"), node("w3")) },
        [],
    ],
    [
        "nothing for an anti-affinity to other pods",
        { pods: replicas(withAntiAffinity({ labelSelector: { matchLabels: { app: "batch" } } }), "w2") },
        [],
    ],
    [
        "nothing of an anti-affinity in other namespaces",
        { pods: replicas(withAntiAffinity({ namespaces: ["test"] }), "w2") },
        [],
    ],
    [
        "nothing for an anti-affinity to a terminating replica",
        {
            pods: list(
                pod({ labels: { app: "web" } }, withAntiAffinity()),
                pod({ name: "old", labels: { app: "web" }, deletionTimestamp: ago(-1) }, { nodeName: "w2" }),
            ),
        },
        [],
    ],
    ["a host port that a replica has on every other node", { pods: replicas(hostPort, "w2") }, [/\(host port 80\)/]],
    [
        "a topology spread in which the drained node stays the emptiest",
        { pods: replicas(spread(), "w2") },
        [/\(topologySpreadConstraints without `nodeTaintsPolicy: Honor`\)/],
    ],
    ["nothing for a topology spread with spare capacity", { pods: replicas(spread({ maxSkew: 2 }), "w2") }, []],
    [
        "nothing for a soft topology spread",
        { pods: replicas(spread({ whenUnsatisfiable: "ScheduleAnyway" }), "w2") },
        [],
    ],
    [
        "nothing for a topology spread that ignores cordoned nodes",
        { pods: replicas(spread({ nodeTaintsPolicy: "Honor" }), "w2") },
        [],
    ],
    [
        "a quota that is exceeded",
        { pods: list(pod()), resourcequotas: quota("2500m", "2") },
        [/^! would not be replaced: ResourceQuota q is exceeded \(2500m of 2 cpu\): raise the quota/],
    ],
    [
        "nothing for a quota on a resource that pods do not use",
        {
            pods: list(pod()),
            resourcequotas: list({
                metadata: { name: "q", namespace: "shop" },
                status: { used: { services: "2" }, hard: { services: "1" } },
            }),
        },
        [],
    ],
    ["nothing for a quota at its limit", { pods: list(pod()), resourcequotas: quota("2", "2") }, []],
    [
        "a Job without retries",
        { pods: list(pod(ofJob, { nodeSelector: { gpu: "yes" } })), jobs: job({ backoffLimit: 0 }) },
        [/^is the last attempt of Job copy \(backoffLimit 0\), which fails with it: wait for the Job to complete/],
    ],
    [
        "a Job that has exhausted its retries",
        { pods: list(pod(ofJob)), jobs: job({ backoffLimit: 2 }, { failed: 2 }) },
        [/^is the last attempt of Job copy \(backoffLimit 2\)/],
    ],
    [
        "a Job that never retries an index",
        { pods: list(pod(ofJob)), jobs: job({ backoffLimit: 2 ** 31 - 1, backoffLimitPerIndex: 0 }) },
        [/^is the last attempt of its index of Job copy \(backoffLimitPerIndex 0\), which fails with it: wait/],
    ],
    [
        "a Job that has used up the retries of the pod's index",
        {
            pods: list(pod({ ...ofJob, annotations: { "batch.kubernetes.io/job-index-failure-count": "1" } })),
            jobs: job({ backoffLimit: 2 ** 31 - 1, backoffLimitPerIndex: 1 }, { failed: 1 }),
        },
        [/\(backoffLimitPerIndex 1\)/],
    ],
    [
        "nothing for a Job that retries the pod's index, although other indexes have failed",
        {
            pods: list(pod(ofJob)),
            jobs: job({ backoffLimit: 2 ** 31 - 1, backoffLimitPerIndex: 1 }, { failed: 3 }),
        },
        [],
    ],
    [
        "nothing for a Job that ignores disruptions, or has retries left",
        {
            pods: list(pod(ofJob)),
            jobs: job({
                backoffLimit: 0,
                podFailurePolicy: {
                    rules: [{ action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] }],
                },
            }),
        },
        [],
    ],
    [
        "a Job with retries that fails at the first disruption",
        {
            pods: list(pod(ofJob)),
            jobs: job({
                podFailurePolicy: {
                    rules: [{ action: "FailJob", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] }],
                },
            }),
        },
        [
            /^belongs to Job copy, which fails at the first disruption \(podFailurePolicy\): wait for the Job to complete/,
        ],
    ],
    [
        "a Job whose index fails at the first disruption",
        {
            pods: list(pod(ofJob)),
            jobs: job({
                backoffLimitPerIndex: 3,
                podFailurePolicy: { rules: [{ action: "FailIndex", onPodConditions: [{ type: "DisruptionTarget" }] }] },
            }),
        },
        [/^belongs to an index of Job copy, which fails at the first disruption/],
    ],
    ["nothing for a Job with retries", { pods: list(pod(ofJob)), jobs: job({}) }, []],
];
