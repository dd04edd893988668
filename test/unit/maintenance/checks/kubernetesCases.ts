import { querySucceeded, queryFailed } from "../../../../maintenance/checks/facts/queryResult";
import { NOW, sampleBackups } from "../../../fakes/sampleFacts";
import { OLD_RELEASE } from "../../../fakes/sampleReleases";
import { status, api, kubernetes, type Case } from "./changes";

const backups = (change: Parameters<typeof sampleBackups>[0]) =>
    kubernetes(() => ({ backupSchedules: [sampleBackups(change)] }));

/** One failing case for each finding. */
export const kubernetesCases: readonly Case[] = [
    {
        check: "run-leftovers",
        when: "a run has left its taint",
        change: kubernetes(() => ({ tainted: ["w1", "w2"] })),
        severity: "warning",
        expected: /reboot-pending.*`quorate abort`/,
    },
    {
        check: "run-leftovers",
        when: "a run has left a surged Deployment",
        change: kubernetes(() => ({ held: ["Deployment shop/cart"] })),
        severity: "warning",
        expected: /in the middle of a surge.*`quorate abort`/,
    },
    {
        check: "excluded-nodes",
        when: "a run has left its label",
        change: kubernetes(() => ({ excluded: ["w1"] })),
        severity: "warning",
        expected: /kubectl label node w1 node.kubernetes.io\/exclude-from-external-load-balancers-`/,
    },
    {
        check: "excluded-nodes",
        when: "a run has left it excluded from remediation",
        change: kubernetes(() => ({ excludedFromRemediation: ["w1"] })),
        severity: "warning",
        expected:
            /label node w1 remediation.medik8s.io\/exclude-from-remediation- quorate.dev\/excluded-from-remediation-`/,
    },
    {
        check: "health-checks",
        when: "an object fails",
        change: () => ({
            health: querySucceeded([{ check: { name: "longhorn" }, object: "Volume a/b", failure: "is degraded" }]),
        }),
        severity: "problem",
        expected: /^health check longhorn: Volume a\/b is degraded/,
    },
    {
        check: "health-checks-read",
        when: "only their query fails",
        change: () => ({ health: queryFailed("timed out") }),
        severity: "warning",
        expected: /^health checks: not evaluated \(timed out\)/,
    },
    {
        check: "cluster-dns",
        when: "no control plane resolves a name",
        change: () => ({ dnsFailures: { cp1: querySucceeded("no address"), cp2: queryFailed("timed out") } }),
        severity: "problem",
        expected: /^DNS: no control plane can resolve a Service's name: no address/,
    },
    {
        check: "leases",
        when: "a leader Lease has no holder",
        change: kubernetes(({ leases }) => ({
            leases: leases.map((lease, index) => (index === 0 ? { ...lease, holder: "" } : lease)),
        })),
        severity: "problem",
        expected: /^kube-scheduler: its lease has no holder/,
    },
    {
        check: "leases",
        when: "a Lease's holder is not a declared control plane",
        change: kubernetes(({ leases }) => ({
            leases: leases.map((lease, index) => (index === 0 ? { ...lease, holder: "w1_77" } : lease)),
        })),
        severity: "problem",
        expected: /^kube-scheduler: its lease is held by w1_77/,
    },
    {
        check: "leases",
        when: "a Lease is not renewed",
        change: kubernetes(({ leases }) => ({
            leases: leases.map((lease, index) =>
                index === 1 ? { ...lease, renewedAt: new Date(NOW.getTime() - 45_000) } : lease,
            ),
        })),
        severity: "problem",
        expected:
            /^kube-controller-manager: cp2 holds its lease but has not renewed it for 45 s; expected .* within 15 s/,
    },
    {
        check: "nodes",
        when: "a node is not Ready",
        change: kubernetes(({ nodes }) => ({
            nodes: nodes.map((node) =>
                node.name === "w1" ? { ...node, ready: false, notReadyReason: "Kubelet stopped posting" } : node,
            ),
        })),
        severity: "problem",
        expected: /^w1: the node is not Ready \(Kubelet stopped posting\)/,
    },
    {
        check: "nodes",
        when: "a node is missing",
        change: kubernetes(({ nodes }) => ({ nodes: nodes.filter(({ name }) => name !== "w3") })),
        severity: "problem",
        expected: /^w3: the cluster has no such node/,
    },
    {
        check: "undeclared",
        when: "there is an undeclared node",
        change: kubernetes(({ nodes }) => ({
            nodes: nodes.flatMap((node) => (node.name === "w3" ? [node, { ...node, name: "w9" }] : node)),
        })),
        severity: "problem",
        expected: /^w9: the node is not in the inventory/,
    },
    {
        check: "cordons",
        when: "a node is cordoned",
        change: kubernetes(({ nodes }) => ({
            nodes: nodes.map((node) => (node.name === "w2" ? { ...node, cordoned: true } : node)),
        })),
        severity: "warning",
        expected: /^w2: the node is cordoned; .*kubectl uncordon w2/,
    },
    {
        check: "nodes",
        when: "no API server responds",
        change: () => ({ kubernetes: queryFailed("connect ETIMEDOUT") }),
        severity: "problem",
        expected: /no API server lists the nodes \(connect ETIMEDOUT\)/,
    },
    {
        check: "versions",
        when: "a kubelet has another version",
        change: kubernetes(({ nodes }) => ({
            nodes: nodes.map((node) => (node.name === "w2" ? { ...node, kubeletVersion: "v1.36.1" } : node)),
        })),
        severity: "problem",
        expected: /^w2: kubelet is v1\.36\.1; expected v1\.36\.3/,
    },
    {
        check: "versions",
        when: "an API server has another version",
        change: api(({ versions }) => ({ versions: { ...versions, cp3: querySucceeded("v1.35.4") } })),
        severity: "problem",
        expected: /^cp3: kube-apiserver is v1\.35\.4; expected v1\.36\.3/,
    },
    {
        check: "versions",
        when: "the declared version is only staged",
        change: (facts) => ({
            ...status("cp1", { version: "3.6.8" })(facts),
            activeReleases: { ...facts.activeReleases, cp1: querySucceeded({ ...OLD_RELEASE, etcd: "3.6.8" }) },
        }),
        severity: "warning",
        expected: /^cp1: etcd is 3\.6\.8; expected 3\.6\.16; run `quorate upgrade`/,
    },
    {
        check: "versions",
        when: "etcd has another version",
        change: status("cp1", { version: "3.5.26" }),
        severity: "problem",
        expected: /^cp1: etcd is 3\.5\.26; expected 3\.6\.16/,
    },
    {
        check: "daemonsets",
        when: "a DaemonSet is not ready everywhere",
        change: kubernetes(({ daemonSets }) => ({
            daemonSets: daemonSets.map((set) => (set.name === "kube-proxy" ? { ...set, ready: 5 } : set)),
        })),
        severity: "problem",
        expected: /^DaemonSet kube-system\/kube-proxy: 5 of 6 pods are ready/,
    },
    {
        check: "deployments",
        when: "no pod of the cluster's DNS is ready",
        change: kubernetes(({ deployments }) => ({ deployments: deployments.map((one) => ({ ...one, ready: 0 })) })),
        severity: "problem",
        expected: /^Deployment kube-system\/coredns: 0 of 2 pods are ready/,
    },
    {
        check: "deployments",
        when: "one of several pods is being rescheduled",
        change: kubernetes(({ deployments }) => ({ deployments: deployments.map((one) => ({ ...one, ready: 1 })) })),
        severity: "warning",
        expected: /^Deployment kube-system\/coredns: 1 of 2 pods are ready/,
    },
    {
        check: "backups",
        when: "completed backups lack the files of hostPath volumes",
        change: backups({ skippedClaims: ["shop/db"] }),
        severity: "problem",
        expected: /its backups lack the files in the claim shop\/db, because Velero skips hostPath volumes/,
    },
    {
        check: "backups",
        when: "completed backups lack the files of a claim without a running pod",
        change: backups({ idleClaims: ["shop/db"] }),
        severity: "problem",
        expected: /lack the files in the claim shop\/db, because Velero reads only the volumes of running pods/,
    },
    {
        check: "backups",
        when: "Velero's last backup is not whole",
        change: backups({
            last: { name: "velero-1", phase: "PartiallyFailed", reason: "", startedAt: NOW },
            completedAt: new Date("2026-11-11T01:00:00Z"),
        }),
        severity: "problem",
        expected:
            /^Velero's schedule kube-system\/velero: its last backup velero-1 is PartiallyFailed; expected Completed; `velero -n kube-system backup describe velero-1 --details`/,
    },
    {
        check: "backups",
        when: "Velero's last backup failed",
        change: backups({ last: { name: "velero-1", phase: "Failed", reason: "no bucket", startedAt: NOW } }),
        severity: "problem",
        expected: /its last backup velero-1 is Failed: no bucket; expected Completed/,
    },
    {
        check: "backups",
        when: "two scheduled backups were missed",
        change: backups({ completedAt: new Date("2026-11-20T00:59:00Z") }),
        severity: "problem",
        expected: /its newest complete backup is 35 h old; expected a backup on the schedule "0 1 \* \* \*"/,
    },
    {
        check: "backups",
        when: "there has never been a backup",
        change: backups({ createdAt: new Date("2026-11-19T12:00:00Z"), last: undefined, completedAt: undefined }),
        severity: "problem",
        expected: /it has no backup after 48 h/,
    },
    {
        check: "backups",
        when: "a schedule's next run cannot be computed",
        change: backups({ schedule: "TZ=Mars/Olympus 0 1 * * *" }),
        severity: "warning",
        expected: /cannot parse "TZ=Mars\/Olympus 0 1 \* \* \*", so late backups are not detected/,
    },
];
