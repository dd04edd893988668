import { createHash } from "node:crypto";
import type { ClusterPorts } from "../../../../../maintenance/ports/clusterPorts";
import { vipOf } from "../../../../../maintenance/adapters/loadBalancers/design";
import { drainRecordSchema } from "../../../../../maintenance/ports/drains";
import type { StopOptions } from "../../../../../maintenance/ports/hosts";
import type { LeaseRecord } from "../../../../../maintenance/ports/runStore";
import { HEALTH_TIMEOUT } from "../../../../../model/resourceChecks";
import { CLEAN_PACKAGES } from "../../../../fakes/sampleReleases";
import { withApiOutages } from "./apiOutage";
import type { Random } from "./random";
import { isReserved, settle, uidOf } from "./simControllers";
import { podChanges } from "./simPods";
import { boot, INGRESS_MILLISECONDS, outOfService, power, READY_MILLISECONDS, turnOff } from "./simPower";
import { simReads } from "./simReads";
import { withReleases } from "./simReleases";
import { withRotation } from "./simRotation";
import { SimStore } from "./simStore";
import { ALLOCATABLE, POD_REQUESTS, type SimHost, type SimPod, type World } from "./world";
import {
    brokenByPodStop,
    brokenByReboot,
    isKubeletOffline,
    brokenByRemoval,
    brokenByRenewal,
    brokenByReset,
    degradedCopies,
    isApiStopped,
    isBalancer,
    isBalancing,
    isIngressReady,
    isKeepalivedStopped,
    isMemberUp,
    isOnly,
    isReady,
    isUp,
    KUBELET_RETURN_MILLISECONDS,
} from "./worldRules";

/** Called before every request. Throws if the simulated quorate process is dead. */
export type Alive = () => void;

/** The duration of a request, when the simulation lets requests overlap. */
const REQUEST_MILLISECONDS = 20;
const YEAR_MILLISECONDS = 365 * 24 * 3_600_000;

/** The ports of one quorate process to the simulated cluster. Every request takes time, and may fail at random. */
export function simPorts(world: World, random: Random, alive: Alive): ClusterPorts {
    const host = (name: string) => world.hosts.get(name)!;
    const request =
        <Args extends unknown[], Result>(work: (...args: Args) => Result) =>
        (...args: Args): Promise<Result> => {
            alive();
            if (world.pause) return world.pause(REQUEST_MILLISECONDS).then(() => (alive(), work(...args)));
            world.now += 5;
            if (random.chance(world.apiErrors)) return Promise.reject(new Error("connection refused"));
            return new Promise((resolve) => resolve(work(...args)));
        };
    /** The process can be killed between a VIP move and the removal of its forwarding rules. */
    const thenStopForwarding =
        <Args extends unknown[]>(move: (...args: Args) => void) =>
        async (...args: Args): Promise<void> => {
            await request(move)(...args);
            alive();
            world.isForwarding = false;
        };
    const store = new SimStore(world);
    const reads = simReads(store, request);
    const ports: Omit<ClusterPorts, "releases"> = {
        balancers: {
            ...balancers(world, request),
            unserved: request((name: string) => (isBalancing(world, host(name)) ? [] : ["haproxy is not active"])),
            gaps: request(() => []),
        },
        virtualAddress: {
            owners: request(() => [world.addressOwner]),
            handOver: thenStopForwarding((from: string) => {
                const others = (vipOf(world.inventory)?.candidates ?? []).filter(
                    (other) => other !== from && isUp(world, host(other)) && !isKeepalivedStopped(world, other),
                );
                if (world.addressOwner !== from) return;
                Object.assign(world, { addressOwner: others[0]!, isForwarding: true });
                world.handWritten?.stoppedAt.set(from, world.now);
                // Its HAProxy restarts, and forgets the servers' states (TRAPS 20).
                for (const server of world.ingress.keys())
                    if (server.startsWith(`${from}/`)) world.ingress.set(server, "ready");
            }),
            release: thenStopForwarding((name: string, { now }: { readonly now: boolean }) => {
                // Only a keepalived whose timer is active starts.
                if (world.handWritten)
                    world.handWritten.stoppedAt.forEach((at, key, all) => at < Infinity && all.delete(key));
                else if (now) Object.assign(world, { addressOwner: name, isForwarding: true });
            }),
            moveServices: request((from: string) => {
                if (world.serviceAddressOwner === from)
                    world.serviceAddressOwner = [...world.hosts.keys()].find((other) => other !== from);
            }),
            retire: request(() => undefined),
            forget: request(() => undefined),
        },
        nodes: nodes(world, request),
        reads,
        pods: podChanges(world, store, random, request),
        proxies: { list: () => Promise.resolve([]) },
        services: { movableIngress: () => Promise.resolve([]), loadBalanced: () => Promise.resolve([]) },
        health: {
            blockers: request((gate) => world.blockers?.(gate, world) ?? []),
            results: request(() => {
                settle(world);
                if (world.rook) return world.rook.health();
                const check = { name: "storage", timeout: HEALTH_TIMEOUT };
                return degradedCopies(world)
                    .filter(({ isApplication }) => !isApplication)
                    .map(({ uid }) => ({ check, object: uid, failure: "is degraded" }));
            }),
        },
        etcd: {
            view: request(() => ({
                members: members(world).map(({ host: { name } }) => ({
                    host: name,
                    id: name,
                    started: true,
                    learner: false,
                    unhealthy: isMemberUp(world, host(name)) ? undefined : "no answer",
                })),
                leader: world.leader,
                alarms: [],
            })),
            moveLeaderAway: request((from: string) => {
                const other = members(world).find(
                    (candidate) => candidate.host.name !== from && isMemberUp(world, candidate),
                );
                if (world.leader === from) world.leader = other!.host.name;
            }),
            removeMember: request((name: string) => {
                world.violations.push(...brokenByRemoval(world, host(name)));
                host(name).isMember = false;
            }),
        },
        leaders: {
            leases: request(() => {
                const holder = world.controllers;
                const next = controlPlanes(world).find((other) => other.hasNode && isReady(world, other));
                // The next holder acquires them only after this poll.
                if (!isReady(world, host(holder))) world.controllers = next?.host.name ?? holder;
                return [
                    { name: "kube-scheduler", holder: `vm-${holder}_77`, renewedAt: undefined, durationSeconds: 15 },
                ];
            }),
        },
        hosts: hosts(world, request),
        power: power(world, request),
        unattended: {
            read: request(() => world.unattended ?? { schedules: {} }),
            update: request((change) => (world.unattended = change(world.unattended ?? { schedules: {} }))),
        },
        kubelets: {
            pause: request((name: string, { longest }) => {
                if (world.now < (host(name).pausedUntil ?? 0)) return { kind: "retry", reason: "still paused" };
                host(name).pausedUntil = world.now + longest;
                return { kind: "paused", milliseconds: longest };
            }),
            resume: request((name: string) => void delete host(name).pausedUntil),
            disconnect: request((name: string) => {
                const node = host(name);
                if (!isKubeletOffline(world, node)) delete node.markedAt;
                const lasts = node.host.role === "worker" ? 60_000 : KUBELET_RETURN_MILLISECONDS;
                if (!isApiStopped(world, node)) node.disconnectedUntil = world.now + lasts;
                return undefined;
            }),
            reconnect: request((name: string) => void delete host(name).disconnectedUntil),
        },
        certificates: certificates(world, request),
        lease: lease(world, request),
        drains: {
            read: async () => (alive(), world.drains ?? {}),
            write: request((record) => void (world.drains = drainRecordSchema.parse(record))),
            hold: request((name: string) => {
                if (isApiStopped(world, host(name))) host(name).apiStoppedAt = Infinity;
                if (isBalancer(world, host(name))) world.handWritten?.stoppedAt.set(name, Infinity);
            }),
            start: request((name: string, service: string) => {
                if (service === "keepalived") world.handWritten?.stoppedAt.delete(name);
            }),
        },
        faultRecord: {
            read: request(() => world.faults ?? {}),
            write: request((record) => void (world.faults = record)),
        },
        mirror: {
            read: request(() => world.mirror),
            write: request((text: string) => void (world.mirror = text)),
            remove: request(() => void (world.mirror = undefined)),
            sign: async (text: string) => createHash("sha256").update(text).digest("hex"),
            readAborted: async () => world.abortedRuns ?? {},
            writeAborted: request((record) => void (world.abortedRuns = record)),
        },
        clock: {
            now: () => new Date(world.now),
            monotonic: () => world.now,
            pause(milliseconds) {
                alive();
                if (world.pause) return world.pause(milliseconds);
                world.now += milliseconds;
                return Promise.resolve();
            },
        },
    };
    const all = withRotation(
        world,
        world.releases ? withReleases(world, ports, request) : (ports as ClusterPorts),
        request,
    );
    return world.hasOutages ? withApiOutages(world, all, alive) : all;
}

/** Wraps an effect on the simulated cluster as a request. */
export type Request = <Args extends unknown[], Result>(
    work: (...args: Args) => Result,
) => (...args: Args) => Promise<Result>;

function balancers(world: World, request: Request): ClusterPorts["balancers"] {
    const view = (balancer: string, server: SimHost, purpose: "api" | "ingress") => ({
        balancer,
        purpose,
        backend: purpose === "api" ? "k8s-api" : "ingress-http",
        host: server.host.name,
        administrative:
            purpose === "ingress"
                ? world.ingress.get(`${balancer}/${server.host.name}`)!
                : world.apiDrained.has(server.host.name)
                  ? ("drain" as const)
                  : ("ready" as const),
        up: purpose === "api" ? isReady(world, server) : isIngressReady(world, server),
        sessions: 0,
    });
    const servers = (balancer: string) => (world.handWritten?.hasSocket === false ? [] : declaredServers(balancer));
    const declaredServers = (balancer: string) => [
        ...controlPlanes(world).map((server) => view(balancer, server, "api")),
        ...[...world.hosts.values()]
            .filter(({ host }) => host.ingress)
            .map((server) => view(balancer, server, "ingress")),
    ];
    const balancerHosts = () => world.inventory.loadBalancers.map(({ host }) => host);
    return {
        observe: request(() =>
            balancerHosts().map((balancer) => {
                const up = isBalancing(world, world.hosts.get(balancer)!);
                return { balancer, unreachable: up ? undefined : "no answer", servers: up ? servers(balancer) : [] };
            }),
        ),
        ingressServers: request((name: string) =>
            balancerHosts().flatMap((balancer) =>
                servers(balancer).filter((server) => server.host === name && server.purpose === "ingress"),
            ),
        ),
        setIngress: request((name: string, state: "ready" | "drain" | "maint") => {
            if (state === "ready" && world.now < world.hosts.get(name)!.ingressReadyAt)
                world.violations.push(`users are sent to the ingress of ${name} before it answers`);
            for (const balancer of balancerHosts()) {
                if (world.ingress.has(`${balancer}/${name}`)) world.ingress.set(`${balancer}/${name}`, state);
            }
        }),
        setApi: request((name: string, state: "ready" | "drain") => {
            if (state === "drain" && isOnly(world, "control-plane"))
                world.violations.push("the only API server left rotation");
            if (state === "drain") world.apiDrained.add(name);
            else world.apiDrained.delete(name);
        }),
        endApiConnections: request(() => 0),
        endIngressConnections: request(() => undefined),
    };
}

function nodes(world: World, request: Request): ClusterPorts["nodes"] {
    const perNode = new Map<string, number>();
    const view = (node: SimHost) => ({
        name: node.host.name,
        ...(node.zone && { zone: node.zone }),
        ready: isReady(world, node),
        notReadyReason: isReady(world, node) ? "" : "kubelet stopped posting",
        cordoned: node.cordonedBy !== undefined,
        cordonedByRun: node.cordonedBy === "human" ? undefined : node.cordonedBy,
        ...(!isReady(world, node) && { notReadySince: new Date(node.notReadyAt ?? world.now) }),
        ...(node.taintedAt !== undefined && { outOfService: true }),
        notReadyTaints: [],
        avoided: node.avoided,
        reserved: isReserved(world, node),
        bootId: isUp(world, node) ? String(node.boots) : "",
        allocatable: ALLOCATABLE,
        requested: { cpu: (perNode.get(node.host.name) ?? 0) * POD_REQUESTS.cpu, memory: 0 },
        freePodSlots: 110 - (perNode.get(node.host.name) ?? 0),
    });
    return {
        list: request(() => {
            perNode.clear();
            for (const { node } of world.pods.values()) if (node) perNode.set(node, (perNode.get(node) ?? 0) + 1);
            return [...world.hosts.values()].filter(({ hasNode }) => hasNode).map(view);
        }),
        node: request((name: string) => (world.hosts.get(name)!.hasNode ? view(world.hosts.get(name)!) : undefined)),
        remove: request((name: string) => {
            const node = world.hosts.get(name)!;
            if (isReady(world, node)) world.violations.push(`node ${name} deleted while its kubelet could register it`);
            node.hasNode = false;
        }),
        cordon: request((name: string, runId: string) => void (world.hosts.get(name)!.cordonedBy ??= runId)),
        uncordon: request((name: string, runId: string) => {
            const node = world.hosts.get(name)!;
            if (node.cordonedBy === runId) node.cordonedBy = undefined;
        }),
        setAvoided: request((names: readonly string[], avoided: boolean) => {
            for (const name of names) world.hosts.get(name)!.avoided = avoided;
        }),
        ...outOfService(world, request),
        rebooters: () => Promise.resolve([]),
        remediators: () => Promise.resolve({ healthChecks: [], machines: [] }),
        removeEnded: request(() => []),
        missingLocalPods: request(() => []),
        nodeLocalPods: request(() => ({ daemonSets: [], staticPods: [], containers: [] })),
        volumesAttached: request(() => []),
        unreadyLocalPods: request((name: string) =>
            isReady(world, world.hosts.get(name)!) ? [] : ["DaemonSet kube-proxy"],
        ),
    };
}

function hosts(world: World, request: Request): ClusterPorts["hosts"] {
    const host = (name: string) => world.hosts.get(name)!;
    const ready = (name: string) => isReady(world, host(name));
    return {
        bootId: request((name: string) => {
            if (!isUp(world, host(name))) throw new Error(`${name}: no answer`);
            return String(host(name).boots);
        }),
        services: async (name: string) => {
            if (!isUp(world, host(name))) throw new Error(`${name}: no answer`);
            return { hostnames: [`vm-${name}`] };
        },
        volumeUsage: request((name: string, places) => {
            if (!isUp(world, host(name))) throw new Error(`${name}: no answer`);
            return places.map(({ directory }) => usageOf(world, name, directory));
        }),
        rebootRequired: request(() => true),
        packageState: () => Promise.resolve(CLEAN_PACKAGES),
        automaticReboots: () => Promise.resolve([]),
        rebootObstacles: () => Promise.resolve({ problems: [], warnings: [] }),
        runningStep: request(() => ""),
        hostLock: () => Promise.resolve(undefined),
        unreadyApiServer: request((name: string) => (ready(name) ? undefined : "connection refused")),
        stopApiServer: request((name: string, { withIngress }: StopOptions) => {
            if (!isKubeletOffline(world, host(name))) delete host(name).markedAt;
            if (withIngress) world.violations.push(...brokenByPodStop(world, host(name), "stopped its ingress pods"));
            delete host(name).disconnectedUntil;
            host(name).apiStoppedAt = world.now;
            if (withIngress) host(name).ingressReadyAt = world.now + KUBELET_RETURN_MILLISECONDS + INGRESS_MILLISECONDS;
        }),
        startApiServer: request((name: string) => {
            const again = world.now + INGRESS_MILLISECONDS;
            if (isApiStopped(world, host(name))) host(name).ingressReadyAt = Math.min(host(name).ingressReadyAt, again);
            host(name).apiStoppedAt = undefined;
            delete host(name).disconnectedUntil;
        }),
        reboot: request((name: string, verb?: string) => {
            const goingDown = host(name);
            world.violations.push(...brokenByReboot(world, goingDown));
            if (goingDown.trouble === "same-boot-id") return true;
            if (verb === "poweroff") turnOff(world, goingDown);
            else boot(world, goingDown);
            return true;
        }),
        markRemoval: request((name: string) => void (host(name).isBeingRemoved = true)),
        stopKubelet: request((name: string) => {
            host(name).readyAt = Infinity;
            host(name).disconnectedUntil = Infinity;
        }),
        reset: request((name: string) => {
            delete host(name).disconnectedUntil;
            world.violations.push(...brokenByReset(world, host(name)));
            host(name).isInstalled = false;
            delete host(name).isBeingRemoved;
            host(name).readyAt = Infinity;
        }),
        podNetworkCheck: request((name: string) => ({ passed: ready(name), seen: "asked" })),
        reachable: request(() => ({ pods: [], dns: true })),
        ingressCheck: request((name: string) => ({ passed: isIngressReady(world, host(name)), seen: "asked" })),
        closedIngress: () => Promise.resolve([]),
        whyIngressInconclusive: request(() => undefined),
    };
}

/** What a host has in a directory; undefined if that is no volume of one of its pods. */
function usageOf(world: World, name: string, directory: string | undefined) {
    const directoryOf = (pod: SimPod) =>
        pod.volume?.kind === "emptyDir"
            ? `/var/lib/kubelet/pods/${uidOf(pod)}/volumes/kubernetes.io~empty-dir/files`
            : pod.volume?.path;
    const { volume } =
        [...world.pods.values()].find((pod) => pod.node === name && directoryOf(pod) === directory) ?? {};
    return volume && { files: volume.files, bytes: volume.files * 4096, ageSeconds: 60 };
}

function certificates(world: World, request: Request): ClusterPorts["certificates"] {
    const renew = (host: SimHost) => void (host.certificatesEnd = world.now + YEAR_MILLISECONDS);
    return {
        onHost: request((name: string) => {
            const end = world.hosts.get(name)!.certificatesEnd;
            return [{ path: "/etc/kubernetes/pki/apiserver.crt", notAfter: new Date(end), serial: String(end) }];
        }),
        prepare: request(() => undefined),
        renewKubelet: request((name: string) => {
            const host = world.hosts.get(name)!;
            if (host.host.role === "worker") renew(host);
        }),
        renewInPlace: request((name: string) => {
            renew(world.hosts.get(name)!);
            if (world.hasOutages) world.hosts.get(name)!.readyAt = world.now + READY_MILLISECONDS;
        }),
        renewBalancer: request((name: string) => {
            if (world.addressOwner === name) world.violations.push(`${name} renewed while it has the address`);
            renew(world.hosts.get(name)!);
        }),
        renewServers: request((name: string) => {
            const host = world.hosts.get(name)!;
            world.violations.push(...brokenByRenewal(world, host));
            host.isMemberStopped = world.hasOutages === true;
            renew(host);
        }),
    };
}

function lease(world: World, request: Request): ClusterPorts["lease"] {
    const store = (record: Omit<LeaseRecord, "resourceVersion">) =>
        (world.lease = { ...record, resourceVersion: String(Number(world.lease?.resourceVersion ?? 0) + 1) });
    return {
        read: request(() => world.lease),
        create: request((record: Omit<LeaseRecord, "resourceVersion">) =>
            world.lease === undefined ? store(record) : undefined,
        ),
        replace: request((record: LeaseRecord) =>
            world.lease?.resourceVersion === record.resourceVersion ? store(record) : undefined,
        ),
    };
}

function members(world: World): SimHost[] {
    return [...world.hosts.values()].filter(({ isMember }) => isMember);
}

function controlPlanes(world: World): SimHost[] {
    return [...world.hosts.values()].filter(({ host }) => host.role === "control-plane");
}
