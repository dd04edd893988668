import type { AddressReadings } from "../ports/address";
import type { BalancerReadings } from "../ports/balancers";
import type { CertificateReadings } from "../ports/certificates";
import type { ClusterPorts } from "../ports/clusterPorts";
import type { EtcdReadings } from "../ports/etcd";
import type { HealthReadings } from "../ports/health";
import type { HostReadings } from "../ports/hosts";
import type { KubeadmReadings } from "../ports/kubeadm";
import type { ReleaseReadings } from "../ports/releases";
import type { LeaderReadings } from "../ports/leaders";
import type { NodeReadings } from "../ports/nodes";
import type { PowerReadings } from "../ports/power";
import type { ProxyReadings } from "../ports/proxies";
import type { KeyDependents, RotationReadings } from "../ports/rotation";
import type { ServiceReadings } from "../ports/services";
import type { Guard } from "../engine/action";

/** Lists every read-only method of a port, which the compiler enforces. All other methods count as changes. */
type Names<Port> = Readonly<Record<keyof Port, true>>;

type Guarded = Exclude<keyof ClusterPorts, "reads" | "lease" | "unattended" | "components" | "clock" | "at" | "survey">;

/** A new port does not compile until it is listed here. */
const READINGS: { readonly [Name in Guarded]: Partial<Names<NonNullable<ClusterPorts[Name]>>> } = {
    balancers: {
        servers: true,
        unserved: true,
        gaps: true,
        observe: true,
        ingressServers: true,
    } satisfies Names<BalancerReadings>,
    virtualAddress: { addresses: true, owners: true, obstacles: true } satisfies Names<AddressReadings>,
    nodes: {
        list: true,
        matching: true,
        node: true,
        volumesAttached: true,
        nodeLocalPods: true,
        unreadyLocalPods: true,
        missingLocalPods: true,
        rebooters: true,
        remediators: true,
        strandedPods: true,
    } satisfies Names<NodeReadings>,
    pods: { tryCreate: true },
    services: { movableIngress: true, loadBalanced: true } satisfies Names<ServiceReadings>,
    proxies: { list: true, lastSyncs: true } satisfies Names<ProxyReadings>,
    health: { results: true, blockers: true } satisfies Names<HealthReadings>,
    leaders: { leases: true } satisfies Names<LeaderReadings>,
    etcd: { view: true, members: true, status: true, health: true, alarms: true } satisfies Names<EtcdReadings>,
    hosts: {
        services: true,
        etcdDisk: true,
        hasEtcdData: true,
        snapshotStatus: true,
        volumeUsage: true,
        podBridge: true,
        dnsFailure: true,
        releaseState: true,
        bootId: true,
        rebootRequired: true,
        packageState: true,
        automaticReboots: true,
        rebootObstacles: true,
        runningStep: true,
        hostLock: true,
        unreadyApiServer: true,
        reachable: true,
        ingressCheck: true,
        closedIngress: true,
        whyIngressInconclusive: true,
    } satisfies Names<HostReadings>,
    power: {
        read: true,
        status: true,
        settingsHash: true,
        respondsTo: true,
        previousKernelLog: true,
    } satisfies Names<PowerReadings>,
    kubelets: {},
    certificates: { onHost: true } satisfies Names<CertificateReadings>,
    rotation: {
        progress: true,
        inspect: true,
        encryptionProblems: true,
        isOwnCredentialOld: true,
        etcdClients: true,
        pulumiObjects: true,
        secretBlockers: true,
    } satisfies Names<RotationReadings & KeyDependents>,
    packages: { updates: true },
    addons: { cluster: true },
    releases: { inspect: true, running: true, apiObstacles: true } satisfies Names<ReleaseReadings>,
    drains: { read: true },
    kubeadm: {
        cluster: true,
        manifestVersions: true,
        imageTags: true,
        preview: true,
        checkSettings: true,
        addonEdits: true,
    } satisfies Names<KubeadmReadings>,
    kubernetesPackages: { resolve: true },
    faultRecord: { read: true },
    mirror: { read: true },
};

type Method = (...args: unknown[]) => Promise<unknown>;

/**
 * Wraps the ports so that every method except the read-only ones verifies the lock first. The Lease is the lock itself,
 * and is not wrapped.
 */
export function guardedPorts(ports: ClusterPorts, guard: Guard): ClusterPorts {
    const { survey } = ports;
    const at = (server: string) => guardedPorts(ports.at(server), guard);
    return { ...guarded(ports, guard), at, ...(survey && { survey: () => guarded(survey(), guard) }) };
}

function guarded<Ports extends Partial<ClusterPorts>>(ports: Ports, guard: Guard): Ports {
    const wrapped = Object.entries(READINGS).flatMap(([name, readings]) => {
        const port = ports[name as keyof typeof READINGS] as unknown as Readonly<Record<string, Method>> | undefined;
        if (port === undefined) return [];
        const methods = Object.entries(port).map(([method, work]) => {
            const change: Method = (...args) => guard(() => work.apply(port, args));
            return [method, method in readings ? work : change] as const;
        });
        return [[name, Object.fromEntries(methods)] as const];
    });
    return { ...ports, ...Object.fromEntries(wrapped) };
}
