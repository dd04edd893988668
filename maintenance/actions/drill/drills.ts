import type { Fault } from "../../../steps/drill/faultScripts";
import { OVERLOAD } from "../../ports/faults";
import type { ResponseName } from "./responses";
import type { TargetName } from "./targets";

/** A fault, where it is injected, and what the cluster must do about it. Times are seconds. */
export interface Drill {
    readonly name: string;
    readonly title: string;
    readonly target: TargetName;
    /** `faultOn` adapts it to a host's layout. An overload of the API comes from this machine. */
    readonly fault: Fault | { readonly kind: "overload" };
    readonly expected: string;
    /** The reaction that counts as detection, and its time limit; the node grace period is added for `node-not-ready`. */
    readonly response?: readonly [name: ResponseName, limit: number];
    /** How long a client of the API and of an application may be without a successful response. */
    readonly limits: { readonly api: number; readonly ingress: number };
    /** The drill breaks etcd's quorum on purpose, so the quorum check is skipped. */
    readonly losesQuorum?: true;
    /** It runs only if the operator names it. */
    readonly isOptIn?: true;
}

/** One drill, or two whose faults are injected at once. */
export interface Scenario extends Pick<Drill, "name" | "title" | "expected" | "limits"> {
    readonly drills: readonly Drill[];
    readonly losesQuorum: boolean;
}

/** Joins the names of two drills. */
export const AT_ONCE = "+";

/** Two faults at once have the higher of their outage limits. */
export function scenarioOf(drills: readonly Drill[]): Scenario {
    const highest = (client: keyof Drill["limits"]) => Math.max(...drills.map(({ limits }) => limits[client]));
    return {
        name: drills.map(({ name }) => name).join(AT_ONCE),
        title: drills.map(({ title }) => title).join(". "),
        expected: drills.map(({ expected }) => expected).join(". "),
        limits: { api: highest("api"), ingress: highest("ingress") },
        losesQuorum: drills.some(({ losesQuorum }) => losesQuorum),
        drills,
    };
}

/** Clients should notice nothing; this leaves room for a slow request. */
const UNAFFECTED = 3;
/** A request may hang until the prober's timeout of 5 s, and so may the one after it. */
const FAILOVER = 12;

const API_SERVER = ["kube-apiserver"];
const ETCD = ["etcd"];

/** Every drill, in the order in which they run. */
export const DRILLS: readonly Drill[] = [
    {
        name: "api-server-killed",
        title: "An API server is killed",
        target: "control-plane",
        fault: { kind: "kill", servers: API_SERVER },
        expected: "Load balancers use the others; kubelet restarts it",
        response: ["out-of-rotation", 3],
        limits: { api: UNAFFECTED, ingress: UNAFFECTED },
    },
    {
        name: "api-server-hung",
        title: "An API server hangs",
        target: "control-plane",
        fault: { kind: "hang", servers: API_SERVER },
        expected: "Load balancers mark it down and close its connections",
        response: ["out-of-rotation", 5],
        limits: { api: FAILOVER, ingress: UNAFFECTED },
    },
    {
        name: "etcd-follower-killed",
        title: "An etcd follower is killed",
        target: "etcd-follower",
        fault: { kind: "kill", servers: ETCD },
        expected: "The other members serve; it restarts",
        limits: { api: FAILOVER, ingress: UNAFFECTED },
    },
    {
        name: "etcd-follower-hung",
        title: "An etcd follower hangs",
        target: "etcd-follower",
        fault: { kind: "hang", servers: ETCD },
        expected: "The other members serve; its API server is marked down, or an external member is ejected",
        limits: { api: FAILOVER, ingress: UNAFFECTED },
    },
    {
        name: "etcd-leader-killed",
        title: "The etcd leader is killed",
        target: "etcd-leader",
        fault: { kind: "kill", servers: ETCD },
        expected: "A new leader is elected",
        response: ["etcd-election", 5],
        limits: { api: FAILOVER, ingress: UNAFFECTED },
    },
    {
        name: "etcd-leader-hung",
        title: "The etcd leader hangs",
        target: "etcd-leader",
        fault: { kind: "hang", servers: ETCD },
        expected: "A new leader is elected; the old one serves no stale reads",
        response: ["etcd-election", 5],
        limits: { api: FAILOVER, ingress: UNAFFECTED },
    },
    {
        name: "etcd-member-partitioned",
        title: "The etcd leader is partitioned from the other members",
        target: "etcd-leader",
        fault: { kind: "partition" },
        expected: "The majority elects a leader and serves; the minority acknowledges no write",
        response: ["etcd-election", 5],
        limits: { api: FAILOVER, ingress: UNAFFECTED },
    },
    {
        name: "scheduler-leader-killed",
        title: "The leading scheduler is killed, and stays down",
        target: "kube-scheduler",
        fault: { kind: "crash", servers: ["kube-scheduler"] },
        expected: "Another scheduler acquires the Lease",
        response: ["lease-takeover", 25],
        limits: { api: UNAFFECTED, ingress: UNAFFECTED },
    },
    {
        name: "controller-manager-leader-killed",
        title: "The leading controller manager is killed, and stays down",
        target: "kube-controller-manager",
        fault: { kind: "crash", servers: ["kube-controller-manager"] },
        expected: "Another controller manager acquires the Lease",
        response: ["lease-takeover", 25],
        limits: { api: UNAFFECTED, ingress: UNAFFECTED },
    },
    {
        name: "haproxy-killed",
        title: "HAProxy is killed",
        target: "vip-owner",
        fault: { kind: "kill", units: ["haproxy"] },
        expected: "systemd restarts it, or the VIP moves",
        limits: { api: 5, ingress: 5 },
    },
    {
        name: "haproxy-hung",
        title: "HAProxy hangs",
        target: "vip-owner",
        fault: { kind: "hang", units: ["haproxy"] },
        expected: "keepalived's check fails, and the VIP moves",
        response: ["vip-failover", 8],
        limits: { api: FAILOVER, ingress: FAILOVER },
    },
    {
        name: "keepalived-killed",
        title: "keepalived is killed",
        target: "vip-owner",
        fault: { kind: "kill", units: ["keepalived"] },
        expected: "The VIP moves; systemd restarts keepalived",
        response: ["vip-failover", 5],
        limits: { api: FAILOVER, ingress: FAILOVER },
    },
    {
        name: "kubelet-stopped",
        title: "kubelet stops",
        target: "node",
        fault: { kind: "stop", units: ["kubelet"] },
        expected: "The node becomes NotReady; its pods keep running",
        response: ["node-not-ready", 15],
        limits: { api: UNAFFECTED, ingress: UNAFFECTED },
    },
    {
        name: "containerd-hung",
        title: "containerd hangs",
        target: "node",
        fault: { kind: "hang", units: ["containerd"] },
        expected: "The node becomes NotReady; its pods keep running",
        response: ["node-not-ready", 150],
        limits: { api: UNAFFECTED, ingress: UNAFFECTED },
    },
    {
        name: "load-balancer-isolated",
        title: "The VIP's owner is cut off the network",
        target: "vip-owner",
        fault: { kind: "isolate" },
        expected: "Another load balancer takes the VIP",
        response: ["vip-failover", 5],
        limits: { api: FAILOVER, ingress: FAILOVER },
    },
    {
        name: "control-plane-isolated",
        title: "A control plane is cut off the network",
        target: "control-plane",
        fault: { kind: "isolate" },
        expected: "Load balancers mark it down",
        response: ["out-of-rotation", 5],
        limits: { api: FAILOVER, ingress: FAILOVER },
    },
    {
        name: "etcd-leader-isolated",
        title: "The etcd leader's host is cut off the network",
        target: "etcd-leader",
        fault: { kind: "isolate" },
        expected: "A new leader is elected, and the API servers find it",
        response: ["etcd-election", 5],
        limits: { api: FAILOVER, ingress: FAILOVER },
    },
    {
        name: "worker-isolated",
        title: "A worker is cut off the network",
        target: "worker",
        fault: { kind: "isolate" },
        expected: "Other replicas serve; the node becomes NotReady",
        response: ["node-not-ready", 15],
        limits: { api: UNAFFECTED, ingress: FAILOVER },
    },
    {
        name: "load-balancer-reset",
        title: "The VIP's owner is hard-reset",
        target: "vip-owner",
        fault: { kind: "reset" },
        expected: "Another load balancer takes the VIP; the host returns",
        response: ["vip-failover", 5],
        limits: { api: FAILOVER, ingress: FAILOVER },
    },
    {
        name: "control-plane-reset",
        title: "A control plane is hard-reset",
        target: "control-plane",
        fault: { kind: "reset" },
        expected: "Load balancers mark it down; the host returns",
        response: ["out-of-rotation", 5],
        limits: { api: FAILOVER, ingress: FAILOVER },
    },
    {
        name: "etcd-leader-reset",
        title: "The etcd leader's host is hard-reset",
        target: "etcd-leader",
        fault: { kind: "reset" },
        expected: "A new leader is elected; the host returns",
        response: ["etcd-election", 5],
        limits: { api: FAILOVER, ingress: FAILOVER },
    },
    {
        name: "worker-reset",
        title: "A worker is hard-reset",
        target: "worker",
        fault: { kind: "reset" },
        expected: "Other replicas serve; the host returns",
        limits: { api: UNAFFECTED, ingress: FAILOVER },
    },
    {
        name: "disk-full",
        title: "An etcd member's disk is full",
        target: "etcd-member",
        fault: { kind: "disk" },
        expected: "The other members serve",
        limits: { api: FAILOVER, ingress: UNAFFECTED },
    },
    {
        name: "cpu-pressure",
        title: "Two busy processes per CPU run on the etcd leader's host",
        target: "etcd-leader",
        fault: { kind: "cpu" },
        expected: "Requests are still served",
        limits: { api: 5, ingress: 5 },
    },
    {
        name: "memory-pressure",
        title: "A process takes 90% of a control plane's available memory",
        target: "control-plane",
        fault: { kind: "memory" },
        expected: "Requests are still served",
        limits: { api: 5, ingress: 5 },
    },
    {
        name: "api-overloaded",
        title: `${OVERLOAD.clients} clients list all pods, up to ${OVERLOAD.perSecond} times a second`,
        target: "api",
        fault: { kind: "overload" },
        expected: "Requests are still served",
        limits: { api: 5, ingress: UNAFFECTED },
        isOptIn: true,
    },
    {
        name: "control-planes-restarted",
        title: "The components of all control planes are killed at once",
        target: "control-planes",
        fault: { kind: "kill", servers: [...API_SERVER, ...ETCD, "kube-controller-manager", "kube-scheduler"] },
        expected: "Applications keep serving; kubelet restarts the components",
        limits: { api: 120, ingress: 5 },
        losesQuorum: true,
    },
];
