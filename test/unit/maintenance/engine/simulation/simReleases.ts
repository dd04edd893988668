import { RemoteError } from "../../../../../maintenance/adapters/ssh/remote";
import type { ClusterPorts } from "../../../../../maintenance/ports/clusterPorts";
import type { ReportedKey, RunningComponents } from "../../../../../maintenance/ports/releases";
import { isNode } from "../../../../../model/hosts";
import { minorDistance, type Release, type ReleaseKey } from "../../../../../model/release";
import {
    type Addon,
    addonImage,
    ADDONS,
    bypassesLocalBalancer,
    type Service,
} from "../../../../../steps/release/releaseScripts";
import { type SimKubeadm, withKubeadm } from "./simKubeadm";
import type { Request } from "./simPorts";
import type { SimHost, World } from "./world";
import {
    brokenByPodStop,
    brokenByServerStop,
    isApiStopped,
    isBalancer,
    isMemberUp,
    isOnly,
    isReady,
    isUp,
    isApiWithdrawn,
} from "./worldRules";

/** What the scripts in steps/release and steps/packages keep on a host. */
export interface SimInstallation {
    files: Release;
    /** The files from which each of its services was started. */
    readonly running: Partial<Record<Service, Release>>;
    backup?: Release;
    isPrepared: boolean;
    /** Whether kubelet.conf names its own API server instead of the node-local load balancer. */
    isBypassing?: boolean;
    /** Its staged kubelet fields, whether they are in place, and whether kubelet has started with them. */
    kubelet?: { readonly fields: string[]; isActive?: boolean; isLoaded?: boolean };
    updates: string[];
    isDownloaded?: boolean;
    /** When a repository that the updates need starts to fail. */
    sourceFault?: "refresh" | "download";
    /** Whether the updates bring a kernel. */
    hasKernelUpdate: boolean;
    needsReboot: boolean;
    cordons: number;
    /** When its API server started. */
    startedAt: number;
    /** How the staged release fails there. */
    fault?:
        "crash-loop" | "canary" | "leader" | "activation" | "restart" | "pod network" | "firewall" | "kubelet settings";
}

export interface SimReleases {
    readonly staged: Release;
    readonly hosts: Record<string, SimInstallation>;
    recorded: { kubernetes: string; etcd?: string };
    readonly images: Partial<Record<Addon, string>>;
    snapshots: number;
    /** Only on a cluster that kubeadm has created. */
    kubeadm?: SimKubeadm;
    /** The image that one pod of a DaemonSet runs instead of its template's. */
    readonly canaries: Partial<Record<Addon, string>>;
    /** An image that starts and does not work. A `stale` one leaves the previous one's rules, which still work. */
    brokenImage?: { readonly image: string; readonly isStale: boolean };
}

/** What each service reads only at startup. */
export const READ_AT_STARTUP: Record<Service, readonly ReleaseKey[]> = {
    containerd: ["containerd", "pause"],
    kubelet: ["kubernetes", "kubeletSettings"],
    etcd: ["etcd", "etcdSettings"],
    "control-plane": ["kubernetes"],
};
const REPORTED: Record<Service, readonly [component: string, key: ReportedKey]> = {
    containerd: ["containerd", "containerd"],
    kubelet: ["kubelet", "kubernetes"],
    etcd: ["etcd", "etcd"],
    "control-plane": ["kube-apiserver", "kubernetes"],
};
const START_MILLISECONDS = 6000;
/** Seconds after its first start at which kubelet's back-off restarts a container that exits. */
const BACK_OFF = [2, 14, 36, 78, 160, 322];

/** The objects in etcd of a cluster that runs this release. */
export function clusterObjects({ inventory }: World, release: Release) {
    return {
        recorded: {
            kubernetes: release.kubernetes,
            ...(inventory.etcd.topology === "stacked" && { etcd: release.etcd }),
        },
        images: Object.fromEntries(Object.keys(ADDONS).map((addon) => [addon, addonImage(release, addon as Addon)])),
    };
}

/** Makes every host run one release, with another one staged. */
export function stage(world: World, active: Release, staged: Release): SimReleases {
    const installation = ({ host, isMember }: SimHost): SimInstallation => ({
        files: active,
        running: {
            ...(isNode(host) && { containerd: active, kubelet: active }),
            ...(isMember && { etcd: active }),
            ...(host.role === "control-plane" && { "control-plane": active }),
        },
        ...{ isPrepared: false, updates: [], hasKernelUpdate: false, needsReboot: false, cordons: 0, startedAt: 0 },
    });
    const hosts = Object.fromEntries([...world.hosts].map(([name, host]) => [name, installation(host)]));
    return (world.releases = { staged, hosts, snapshots: 0, canaries: {}, ...clusterObjects(world, active) });
}

function isInRotation(world: World, name: string): boolean {
    return !isApiWithdrawn(world, name) && !isOnly(world, "control-plane");
}

function hasFault({ releases }: World, name: string, ...faults: SimInstallation["fault"][]): boolean {
    const { fault, running } = releases!.hosts[name]!;
    return faults.includes(fault) && running["control-plane"] === releases!.staged;
}

function startServices(world: World, name: string, services: readonly Service[]): void {
    const { hosts } = world.releases!;
    const [host, own] = [world.hosts.get(name)!, hosts[name]!];
    const isOlderEtcd = ({ running }: SimInstallation) => minorDistance(own.files.etcd, running.etcd!.etcd) > 0;
    const members = Object.values(hosts).filter(({ running }) => running.etcd);
    if (services.includes("etcd") && own.running.etcd && members.every(isOlderEtcd))
        world.violations.push(`etcd of ${name} was downgraded after its data was upgraded`);
    for (const service of services) if (own.running[service]) own.running[service] = own.files;
    if (services.includes("kubelet") && own.kubelet) own.kubelet.isLoaded = own.kubelet.isActive === true;
    if (services.includes("control-plane")) own.startedAt = world.now;
    if (hasFault(world, name, "crash-loop")) host.readyAt = Infinity;
    if (hasFault(world, name, "crash-loop", "canary") && isInRotation(world, name))
        world.violations.push(`the faulty API server of ${name} started in rotation`);
    // The kubelet of a control plane connects to its own API server only.
    for (const [node, { running }] of Object.entries(hosts))
        for (const [
            server,
            {
                running: { "control-plane": api },
            },
        ] of Object.entries(hosts)) {
            const isClient = running.kubelet && (!running["control-plane"] || node === server);
            if (api && isClient && minorDistance(api.kubernetes, running.kubelet!.kubernetes) > 0)
                world.violations.push(`kubelet of ${node} is newer than the API server of ${server}`);
        }
}

/** Simulates restart.sh. */
function restart(world: World, name: string, services: readonly Service[]): void {
    const host = world.hosts.get(name)!;
    const { files, running } = world.releases!.hosts[name]!;
    const startsPods = services.includes("kubelet") && running["control-plane"] !== undefined;
    const isReplaced =
        startsPods && running.etcd && READ_AT_STARTUP.etcd.some((key) => running.etcd![key] !== files[key]);
    const hasNewUids = startsPods && minorDistance(running.kubelet!.kubernetes, files.kubernetes) !== 0;
    if (hasNewUids && running.etcd && !host.host.layout?.etcdUnit && !services.includes("etcd"))
        world.violations.push(`the kubelet of ${name} started a second etcd pod`);
    if (
        world.areStatic &&
        services.includes("kubelet") &&
        minorDistance(running.kubelet!.kubernetes, files.kubernetes) > 0
    )
        world.violations.push(...brokenByPodStop(world, host, "recreated its static pods"));
    if (services.includes("etcd") || isReplaced) {
        world.violations.push(...brokenByServerStop(world, host, "restarted etcd"));
        if (!isNode(host.host)) host.readyAt = world.now + START_MILLISECONDS;
        startServices(world, name, ["etcd"]);
    }
    if (startsPods) {
        host.apiStoppedAt = undefined;
        delete host.disconnectedUntil;
        host.readyAt = world.now + START_MILLISECONDS;
        if (host.ingressReadyAt > world.now) host.ingressReadyAt = host.readyAt + 2000;
    }
    if (services.includes("kubelet")) startServices(world, name, ["kubelet", "control-plane"]);
}

/** Simulates running.sh. */
function components(world: World, name: string): RunningComponents {
    const host = world.hosts.get(name)!;
    const { running, startedAt, kubelet, fault } = world.releases!.hosts[name]!;
    const isHealthy = (service: Service) => {
        if (service === "kubelet" && fault === "kubelet settings" && kubelet?.isLoaded) return false;
        return service === "etcd" ? isMemberUp(world, host) : service === "containerd" || isReady(world, host);
    };
    const services = Object.keys(running) as Service[];
    const crashes = BACK_OFF.filter((seconds) => world.now >= Math.max(startedAt, host.upAt) + seconds * 1000).length;
    return {
        versions: services.filter(isHealthy).map((service) => {
            const [component, key] = REPORTED[service];
            return { component, key, version: running[service]![key] };
        }),
        unhealthy: services.filter((each) => !isHealthy(each)).map((each) => `${REPORTED[each][0]}: refused`),
        restarts: { "/var/log/pods/api/kube-apiserver": hasFault(world, name, "crash-loop") ? crashes : 0 },
    };
}

/** Adds releases and packages to the ports, and to what boots a host or starts its kubelet. */
export function withReleases(world: World, ports: Omit<ClusterPorts, "releases">, request: Request): ClusterPorts {
    const releases = world.releases!;
    const broken = (what: string) => void world.violations.push(what);
    const script =
        <Args extends unknown[], Result>(work: (own: SimInstallation, name: string, ...args: Args) => Result) =>
        async (name: string, ...args: Args) =>
            request(() => {
                if (!isUp(world, world.hosts.get(name)!)) throw new RemoteError(name, "no response");
                return work(releases.hosts[name]!, name, ...args);
            })();
    const remoteFailure = (name: string, what: string) => new RemoteError(name, `${what} failed with exit status 1`, 1);
    const switchTo = (name: string, release: Release, services: readonly Service[]) => {
        releases.hosts[name]!.files = release;
        if (!services.includes("containerd")) return;
        if (world.hosts.get(name)!.cordonedBy === undefined) broken(`containerd of ${name} restarted without a drain`);
        startServices(world, name, ["containerd"]);
    };
    /** The effect is immediate, so that no kill separates it from the request. */
    const also =
        <Args extends unknown[], Result>(
            port: (name: string, ...args: Args) => Promise<Result>,
            effect: (own: SimInstallation, name: string, before: SimHost, ...args: Args) => void,
        ) =>
        (name: string, ...args: Args) => {
            const before = { ...world.hosts.get(name)! };
            const result = port(name, ...args);
            effect(releases.hosts[name]!, name, before, ...args);
            return result;
        };
    const all: ClusterPorts = {
        ...ports,
        nodes: {
            ...ports.nodes,
            cordon: also(ports.nodes.cordon, (own, name, { cordonedBy }) => {
                if (world.hosts.get(name)!.cordonedBy !== cordonedBy) own.cordons++;
            }),
        },
        balancers: {
            ...ports.balancers,
            setApi: also(ports.balancers.setApi, (_own, name) => {
                if (isInRotation(world, name) && hasFault(world, name, "crash-loop", "canary"))
                    broken(`the faulty API server of ${name} gets traffic`);
            }),
        },
        hosts: {
            ...ports.hosts,
            podNetworkCheck: async (name: string) => {
                const { fault, files } = releases.hosts[name]!;
                const proof = await ports.hosts.podNetworkCheck(name);
                const { brokenImage, images, canaries } = releases;
                const isBroken =
                    brokenImage?.isStale === false &&
                    [images, canaries].flatMap(Object.values).includes(brokenImage.image);
                return isBroken || fault === "firewall" || (fault === "pod network" && files === releases.staged)
                    ? { passed: false, seen: "no route" }
                    : proof;
            },
            rebootRequired: script((own) => own.needsReboot),
            reboot: also(ports.hosts.reboot, (own, name, { boots }) => {
                if (world.hosts.get(name)!.boots === boots) return;
                own.needsReboot = false;
                startServices(world, name, Object.keys(own.running) as Service[]);
            }),
            stopApiServer: also(ports.hosts.stopApiServer, (_own, name) => {
                if (isInRotation(world, name)) broken(`the API server of ${name} stopped in rotation`);
            }),
            startApiServer: also(ports.hosts.startApiServer, (own, name, before) => {
                if (own.isPrepared && own.files !== releases.staged)
                    broken(`the previous kubelet of ${name} started with the next one's configuration`);
                if (before.apiStoppedAt !== undefined) startServices(world, name, ["kubelet", "control-plane"]);
                const { readyAt } = world.hosts.get(name)!;
                if (readyAt === Infinity) throw remoteFailure(name, "starting the API server");
                world.now = Math.max(world.now, readyAt);
            }),
        },
        releases: {
            inspect: script(({ files, kubelet }) => ({
                stagedKubeletFields: kubelet && !kubelet.isActive ? kubelet.fields : [],
                active: files,
                staged: releases.staged,
                ...{ damaged: [], missingImages: [], binaries: [], manifestDiff: [] },
            })),
            running: script((_own, name) => components(world, name)),
            apiObstacles: request(() => []),
            snapshot: request(() => `snapshot-${++releases.snapshots}`),
            prepare: script((own) => {
                own.backup ??= own.files;
                own.isPrepared = true;
            }),
            activate: script((own, name, change) => {
                const { restarts } = change;
                const host = world.hosts.get(name)!;
                if (!own.isPrepared) throw remoteFailure(name, "activating an unprepared release");
                if (restarts.includes("control-plane") && !isApiStopped(world, host) && own.files !== releases.staged)
                    broken(`manifests of ${name} replaced while its kubelet runs`);
                // The timer that starts kubelet is cancelled.
                if (isApiStopped(world, host)) host.apiStoppedAt = Infinity;
                own.isBypassing = bypassesLocalBalancer(world.inventory, host.host, change);
                switchTo(name, releases.staged, restarts);
                if (own.fault === "activation") throw remoteFailure(name, "activating the release");
            }),
            activateKubelet: script(({ kubelet }, name) => {
                if ([...world.pods.values()].some(({ node }) => node === name))
                    broken(`kubelet settings of ${name} activated before its drain`);
                if (kubelet) kubelet.isActive = true;
            }),
            rollBackKubelet: script((own, name) => {
                if (own.isPrepared) broken(`the previous kubelet of ${name} started with the next one's configuration`);
                if (own.kubelet) own.kubelet.isActive = false;
                restart(world, name, ["kubelet"]);
            }),
            restart: script((own, name, services) => {
                if (own.fault === "restart") throw remoteFailure(name, "restarting services");
                restart(world, name, services);
            }),
            useLocalBalancer: script((own, name) => {
                if (!isReady(world, world.hosts.get(name)!)) broken(`kubelet of ${name} may reach an older API server`);
                own.isBypassing = false;
            }),
            rollBack: script((own, name, _runId, services, _reporter, keepsEtcd) => {
                if (own.backup === undefined) return;
                own.isPrepared = own.isBypassing = false;
                if (services.includes("control-plane")) {
                    if (isInRotation(world, name)) broken(`the API server of ${name} rolled back in rotation`);
                    world.hosts.get(name)!.apiStoppedAt = Infinity;
                }
                const { etcd, etcdSettings } = own.files;
                switchTo(name, keepsEtcd ? { ...own.backup, etcd, etcdSettings } : own.backup, services);
                restart(world, name, services);
                if (services.length === 0) own.backup = undefined;
            }),
            canary: script((_own, name) => {
                if (!isReady(world, world.hosts.get(name)!) || hasFault(world, name, "canary"))
                    throw remoteFailure(name, "verifying its API server");
            }),
            verifyLeaders: script((_own, name) => {
                if (hasFault(world, name, "leader")) throw remoteFailure(name, "verifying the leaders");
            }),
        },
        packages: {
            updates: script((own) =>
                own.sourceFault === "refresh"
                    ? { names: [], problems: ["the repository is unreachable"], warnings: [] }
                    : { names: own.updates, problems: [], warnings: [] },
            ),
            download: script((own, name) => {
                if (own.sourceFault !== undefined) throw new RemoteError(name, "the repository is unreachable", 69);
                own.isDownloaded = true;
            }),
            install: script((own, name) => {
                if (own.updates.length === 0) return;
                const host = world.hosts.get(name)!;
                if (!own.isDownloaded) broken(`packages downloaded on ${name} while it is out of service`);
                if (world.addressOwner === name) broken(`packages installed on ${name} while it has the address`);
                if (host.host.role === "control-plane" && isInRotation(world, name))
                    broken(`packages installed on ${name} while it is in API rotation`);
                if (world.leader === name && world.inventory.etcd.members.length > 2)
                    broken(`packages installed on ${name} while it leads etcd`);
                if (world.serviceAddressOwner === name)
                    broken(`packages installed on ${name} while it has a Service's address`);
                if ([...world.pods.values()].some(({ node }) => node === name))
                    broken(`packages installed on ${name} before its drain`);
                if (isBalancer(world, host)) world.apiDrained.delete(name);
                // A restarted HAProxy loses its servers' administrative states (TRAPS 20).
                for (const server of isBalancer(world, host) ? world.ingress.keys() : [])
                    if (server.startsWith(`${name}/`)) world.ingress.set(server, "ready");
                own.updates = [];
                own.needsReboot ||= own.hasKernelUpdate;
            }),
            hold: script(() => undefined),
        },
        addons: {
            cluster: script(() => ({ recorded: releases.recorded, images: { ...releases.images } })),
            rollout: script(() => undefined),
            configureCluster: script(({ files }) => {
                for (const [name, { running }] of Object.entries(releases.hosts))
                    if ((running["control-plane"] ?? files).kubernetes !== files.kubernetes)
                        broken(`kubeadm's configuration updated before the API server of ${name}`);
                releases.recorded = clusterObjects(world, files).recorded;
            }),
            setImage: script((_own, name, addon: Addon, image: string) => {
                if (releases.images[addon] === undefined) throw remoteFailure(name, `setting the image of ${addon}`);
                if (ADDONS[addon] === "daemonset" && image === releases.brokenImage?.image)
                    broken(`${image} reached every node`);
                if (releases.images[addon] !== image) delete releases.canaries[addon];
                releases.images[addon] = image;
            }),
            canary: script((_own, _name, addon: Addon, image: string) => {
                releases.canaries[addon] = image;
                return releases.brokenImage?.image === image && releases.brokenImage.isStale
                    ? "no new rules"
                    : undefined;
            }),
            endCanary: script(() => {
                for (const addon of Object.keys(ADDONS)) delete releases.canaries[addon as Addon];
            }),
        },
    };
    return releases.kubeadm ? withKubeadm(world, all, request) : all;
}
