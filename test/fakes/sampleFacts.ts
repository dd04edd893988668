import type { BackupSchedule } from "../../maintenance/ports/components";
import type { EtcdMember, EtcdStatus, MemberDisk } from "../../maintenance/ports/etcd";
import { querySucceeded, type QueryResult } from "../../maintenance/checks/facts/queryResult";
import type { ClusterFacts, Observation } from "../../maintenance/checks/facts/clusterFacts";
import { unitsOf } from "../../steps/host/hostUnits";
import type { LeaseRecord } from "../../maintenance/ports/runStore";
import type { SnapshotCheck } from "../../maintenance/ports/snapshots";
import { isNode } from "../../model/hosts";
import { inventoryHosts, inventoryMembers, type ClusterInventory } from "../../model/inventory";
import { inventoryWithExternalEtcd, sampleInventory } from "./sampleCluster";
import { CLEAN_PACKAGES } from "./sampleReleases";
import type { BalancerServer } from "../../maintenance/ports/balancers";

/** The services of a host that has no etcd watchdog and no stray manifest copy. */
export const QUIET_SERVICES = { watchdog: undefined, ejected: [], manifestCopies: [] };

/** The moment at which the sample cluster is observed. */
export const NOW = new Date("2026-11-21T12:00:00Z");

const MEMBER_IDS: Readonly<Record<string, string>> = { cp1: "a1", cp2: "b2", cp3: "c3", e1: "a1", e2: "b2", e3: "c3" };
const IN_A_YEAR = new Date("2027-11-20T12:00:00Z");

/** An entry of the sample cluster's etcd member list. */
export function sampleMember(host: string, change: Partial<EtcdMember> = {}): EtcdMember {
    const members = [sampleInventory(), inventoryWithExternalEtcd()].flatMap(({ etcd }) => etcd.members);
    const member = members.find((candidate) => candidate.host === host);
    return {
        id: MEMBER_IDS[host] ?? "ff",
        name: host,
        peerUrls: [member?.peerUrl ?? "https://10.89.0.99:2380"],
        clientUrls: [member?.clientUrl ?? "https://10.89.0.99:2379"],
        learner: false,
        started: true,
        ...change,
    };
}

/** The status of a member of the sample cluster; `a1` is the leader. */
export function sampleStatus(host: string, change: Partial<EtcdStatus> = {}): EtcdStatus {
    return {
        id: MEMBER_IDS[host] ?? "ff",
        leaderId: "a1",
        learner: false,
        revision: 41_000,
        raftIndex: 52_000,
        raftTerm: 2,
        version: "3.6.16",
        databaseBytes: 20 * 1024 * 1024,
        databaseBytesInUse: 10 * 1024 * 1024,
        databaseQuotaBytes: 8 * 1024 * 1024 * 1024,
        errors: [],
        ...change,
    };
}

/** The disk of a member of the sample cluster. */
export function sampleDisk(change: Partial<MemberDisk> = {}): MemberDisk {
    const gibi = 1024 ** 3;
    return { freeBytes: 30 * gibi, totalBytes: 40 * gibi, usualSeconds: 0.004, nowSeconds: 0.002, ...change };
}

/** A load balancer's backend server that is up. */
export function sampleServer(backend: string, name: string, change: Partial<BalancerServer> = {}): BalancerServer {
    const declared = sampleInventory()
        .loadBalancers[0]?.backends.find((candidate) => candidate.name === backend)
        ?.servers.find((server) => server.name === name);
    return {
        backend,
        name,
        address: declared?.address ?? "10.89.0.99",
        port: declared?.port ?? 1,
        operational: "up",
        administrative: "ready",
        sessions: 3,
        lastCheck: "L7OK",
        ...change,
    };
}

/** A control plane's last snapshot check. */
export function sampleSnapshotCheck(change: Partial<SnapshotCheck> = {}): SnapshotCheck {
    const minutesAgo = (count: number) => new Date(NOW.getTime() - count * 60_000);
    return { lookedAt: minutesAgo(4), newest: { offsite: minutesAgo(59) }, failure: undefined, ...change };
}

/** Nightly backups of the sample cluster. */
export function sampleBackups(change: Partial<BackupSchedule> = {}): BackupSchedule {
    const startedAt = new Date("2026-11-21T01:00:02Z");
    return {
        namespace: "kube-system",
        name: "velero",
        schedule: "0 1 * * *",
        paused: false,
        createdAt: new Date("2026-10-01T08:00:00Z"),
        last: { name: "velero-20261121010000", phase: "Completed", reason: "", startedAt },
        completedAt: startedAt,
        skippedClaims: [],
        idleClaims: [],
        ...change,
    };
}

/** The cluster lock's Lease, held by a live run. */
export function sampleLease(change: Partial<LeaseRecord> = {}): LeaseRecord {
    return {
        holder: "ann@bastion pid 4711 run 20261121-115500-9f3a",
        lender: "",
        acquiredAt: new Date("2026-11-21T11:55:00Z"),
        renewedAt: NOW,
        durationSeconds: 60,
        resourceVersion: "1",
        ...change,
    };
}

const podSubnet = (index: number): string => `10.${244 + Math.floor(index / 256)}.${index % 256}`;

/** The facts of the healthy sample cluster. */
export function healthyFacts(inventory: ClusterInventory): ClusterFacts {
    const each = <T>(role: string | undefined, value: (name: string) => T): Record<string, QueryResult<T>> =>
        Object.fromEntries(
            inventory.hosts
                .filter((host) => role === undefined || host.role === role)
                .map(({ name }) => [name, querySucceeded(value(name))]),
        );
    const ready = {
        status: 200,
        answer: "ok",
        milliseconds: 12,
        certificateProblem: undefined,
        certificateNotAfter: IN_A_YEAR,
    };
    const servers = ["k8s-api", "ingress-http"].flatMap((backend) =>
        inventoryHosts(inventory, "control-plane").map(({ name }) => sampleServer(backend, name)),
    );
    const members = inventoryMembers(inventory).map(({ name }) => name);
    const eachMember = <T>(value: (name: string) => T): Record<string, QueryResult<T>> =>
        Object.fromEntries(members.map((name) => [name, querySucceeded(value(name))]));
    const nodes = inventory.hosts.filter(isNode).map(({ name }) => name);
    return {
        observedAt: NOW,
        rotation: each("control-plane", () => undefined),
        hostLocks: { ...each("control-plane", () => undefined), ...eachMember(() => undefined) },
        etcdData: eachMember(() => true),
        activeReleases: Object.fromEntries(
            [...new Set([...nodes, ...inventory.etcd.members.map(({ host }) => host)])].map((name) => [
                name,
                querySucceeded(undefined),
            ]),
        ),
        stagedKubeletFields: Object.fromEntries(
            [...nodes, ...inventory.etcd.members.map(({ host }) => host)].map((name) => [name, querySucceeded([])]),
        ),
        packages: Object.fromEntries(inventory.hosts.map(({ name }) => [name, querySucceeded(CLEAN_PACKAGES)])),
        dnsFailures: Object.fromEntries(
            nodes.filter((name) => name.startsWith("cp")).map((name) => [name, querySucceeded(undefined)]),
        ),
        podBridges: Object.fromEntries(nodes.map((name, index) => [name, querySucceeded([`${podSubnet(index)}.1`])])),
        drains: querySucceeded({}),
        lease: querySucceeded(undefined),
        unattended: querySucceeded({ schedules: {} }),
        health: querySucceeded([]),
        componentCrashes: querySucceeded([]),
        sandboxFailures: querySucceeded([]),
        units: Object.fromEntries(
            inventory.hosts.map((host) => [
                host.name,
                querySucceeded(Object.fromEntries(unitsOf(inventory, host).map((unit) => [unit, "active"]))),
            ]),
        ),
        hostnames: Object.fromEntries(inventory.hosts.map(({ name }) => [name, querySucceeded([`vm-${name}`])])),
        packetFilters: Object.fromEntries(inventory.hosts.map(({ name }) => [name, querySucceeded(undefined)])),
        networkPolicies: querySucceeded([]),
        controlPlaneServices: Object.fromEntries(
            inventory.hosts.map(({ name }) => [name, querySucceeded(QUIET_SERVICES)]),
        ),
        certificates: {
            ...each("control-plane", () => [
                { path: "/etc/kubernetes/pki/apiserver.crt", notAfter: IN_A_YEAR, serial: "01" },
            ]),
            ...each("worker", () => [
                { path: "/var/lib/kubelet/pki/kubelet-client-current.pem", notAfter: IN_A_YEAR, serial: "01" },
            ]),
            ...each("etcd", () => [{ path: "/etc/kubernetes/pki/etcd/server.crt", notAfter: IN_A_YEAR, serial: "01" }]),
        },
        etcd: {
            members: eachMember(() => members.map((name) => sampleMember(name))),
            status: eachMember((name) => sampleStatus(name)),
            health: eachMember(() => ({ healthy: true, reason: "" })),
            alarms: eachMember(() => []),
        },
        etcdDisks: eachMember(() => sampleDisk()),
        apiServers: {
            direct: each("control-plane", () => ready),
            throughBalancer: each("load-balancer", () => ready),
            endpoint: querySucceeded(ready),
            versions: each("control-plane", () => "v1.36.3"),
        },
        balancers: each("load-balancer", () => servers),
        balancerAddresses: each("load-balancer", (name) =>
            name === "lb1" ? ["10.89.0.11", "10.89.0.10"] : ["10.89.0.12"],
        ),
        kubernetes: querySucceeded({
            nodes: inventory.hosts.filter(isNode).map(({ name }) => ({
                name,
                ready: true,
                notReadyReason: "",
                cordoned: false,
                kubeletVersion: "v1.36.3",
                containerRuntimeVersion: "containerd://2.4.2",
            })),
            withoutFlannel: [],
            excluded: [],
            excludedFromRemediation: [],
            tainted: [],
            held: [],
            podCidrs: Object.fromEntries(nodes.map((name, index) => [name, `${podSubnet(index)}.0/24`])),
            leases: ["kube-scheduler", "kube-controller-manager"].map((name) => ({
                name,
                holder: "vm-cp2_0b9f",
                renewedAt: new Date(NOW.getTime() - 2000),
                durationSeconds: 15,
            })),
            daemonSets: [
                { namespace: "kube-flannel", name: "kube-flannel-ds", desired: 6, ready: 6 },
                { namespace: "kube-system", name: "kube-proxy", desired: 6, ready: 6 },
            ],
            deployments: [{ namespace: "kube-system", name: "coredns", desired: 2, ready: 2 }],
            backupSchedules: [sampleBackups()],
        }),
        snapshots: each("control-plane", () => sampleSnapshotCheck()),
    };
}

/** An observation of the healthy sample cluster, with a test's changes. */
export function observation(
    change: (facts: ClusterFacts) => Partial<ClusterFacts> = () => ({}),
    inventory = sampleInventory(),
): Observation {
    const facts = healthyFacts(inventory);
    return { inventory, facts: { ...facts, ...change(facts) } };
}
