import { isNode } from "../../../../../model/hosts";
import type { SimHost, SimPod, World } from "./world";

/** Whether the cluster has only one host with these roles, so that downtime is unavoidable. */
export function isOnly({ hasOutages, inventory }: World, ...roles: string[]): boolean {
    return hasOutages === true && inventory.hosts.filter(({ role }) => roles.includes(role)).length === 1;
}

/** Whether a host is reachable. */
export function isUp(world: World, { upAt }: SimHost): boolean {
    return world.now >= upAt;
}

/** After this time a timer restarts kubelet, which starts the API server again. */
export const KUBELET_RETURN_MILLISECONDS = 600_000;

/** Whether its kubelet and API server are stopped. */
export function isApiStopped(world: World, { apiStoppedAt }: SimHost): boolean {
    return apiStoppedAt !== undefined && world.now < apiStoppedAt + KUBELET_RETURN_MILLISECONDS;
}

/** Whether its kubelet is stopped, or cannot reach the API. */
export function isKubeletOffline(world: World, host: SimHost): boolean {
    return isApiStopped(world, host) || world.now < (host.disconnectedUntil ?? 0);
}

/** Whether its DaemonSet pod is marked unready. A connected kubelet resets the condition. */
export function isMarkedUnready(world: World, host: SimHost): boolean {
    return host.markedAt !== undefined && isKubeletOffline(world, host);
}

/**
 * The invariants that stopping a host's DaemonSet pod would violate: the pod must have left its Service 5 s earlier.
 */
export function brokenByPodStop(world: World, host: SimHost, how: string): string[] {
    // No Service routes to the pod of a node that is not ready yet.
    if (!world.hasDaemonSet || !isNode(host.host) || world.now < host.readyAt) return [];
    const hasLeft = isMarkedUnready(world, host) && world.now >= host.markedAt! + 5000;
    return hasLeft ? [] : [`${host.host.name} ${how} while a Service routes to its DaemonSet pod`];
}

/** Whether a host's hand-written keepalived is stopped. A timer restarts it after the same delay as kubelet. */
export function isKeepalivedStopped({ handWritten, now }: World, name: string): boolean {
    return now < (handWritten?.stoppedAt.get(name) ?? -Infinity) + KUBELET_RETURN_MILLISECONDS;
}

/** Whether its node and everything on it is ready, apart from its ingress controller. */
export function isReady(world: World, host: SimHost): boolean {
    return isUp(world, host) && world.now >= host.readyAt && !isApiStopped(world, host);
}

/** Whether its etcd member is up. A stacked member is up before its node is ready. */
export function isMemberUp(world: World, host: SimHost): boolean {
    if (host.isMemberStopped && isApiStopped(world, host)) return false;
    return isNode(host.host) ? isUp(world, host) : isReady(world, host);
}

/** Whether a load balancer of the cluster runs there. */
export function isBalancer({ inventory }: World, { host }: SimHost): boolean {
    return inventory.loadBalancers.some((balancer) => balancer.host === host.name);
}

/** Whether its load balancer serves, regardless of a node on the same host. */
export function isBalancing(world: World, host: SimHost): boolean {
    return isNode(host.host) ? isUp(world, host) && host.isInstalled : isReady(world, host);
}

/** Whether its ingress controller responds. */
export function isIngressReady(world: World, host: SimHost): boolean {
    return isReady(world, host) && world.now >= host.ingressReadyAt;
}

/** Ready pods of a workload. */
export function healthyPods(world: World, owner: string): number {
    return [...world.pods.values()].filter((pod) => pod.owner === owner && isServing(world, pod.node, pod.readyAt))
        .length;
}

/** Whether a pod on this node, with this readiness time, is serving now. */
export function isServing(world: World, node: string | undefined, readyAt: number): boolean {
    return node !== undefined && world.now >= readyAt && isUp(world, world.hosts.get(node)!);
}

/** The pinned pods, which hold replicas of the same data, that are down or still catching up. */
export function degradedCopies(world: World): SimPod[] {
    return [...world.pods.values()].filter(
        ({ pinnedTo, node, readyAt, isApplication }) =>
            pinnedTo && !isServing(world, node, readyAt + (isApplication ? 0 : (world.rebuildMilliseconds ?? 0))),
    );
}

/** What an eviction would break: no owner may lose a pod while it is already short of one. */
export function brokenByEviction(world: World, pod: SimPod): string[] {
    const { uid, owner, node, readyAt, pinnedTo, namespace, domain = uid } = pod;
    // Their PDB decides whether they may be evicted.
    if (pinnedTo && world.budgets.some((budget) => budget.owner === owner)) return [];
    const degraded =
        pinnedTo &&
        degradedCopies(world).find((other) => other.namespace === namespace && (other.domain ?? other.uid) !== domain);
    if (degraded) return [`${uid} evicted while ${degraded.uid} is degraded`];
    if (!isServing(world, node, readyAt)) return [];
    const all = [...world.pods.values()].filter((other) => other.owner === owner && !other.isReleased).length;
    const healthy = healthyPods(world, owner);
    if (pod.isReleased) return healthy > all ? [] : [`${uid} evicted before its replacement was ready`];
    const budget = pod.storage ? undefined : world.budgets.find((each) => each.owner === owner);
    if (budget !== undefined && healthy > Math.max(1, budget.minAvailable)) return [];
    return healthy >= all ? [] : [`${uid} evicted while ${owner} has ${healthy} of ${all} pods`];
}

/**
 * What the end of a pod would destroy without consent: its files, unless they are in /tmp, or on the host that it returns
 * to.
 */
export function brokenByLoss({ inventory }: World, pod: SimPod): string[] {
    const { uid, owner, namespace = "default", volume, pinnedTo } = pod;
    if (!volume?.files || volume.path === "/tmp" || (volume.kind === "hostPath" && pinnedTo)) return [];
    const entries = [`${namespace}/${owner}`, `${namespace}/${owner}/files`];
    if (entries.some((entry) => inventory.disposable?.includes(entry))) return [];
    return [`${uid} lost the files of its ${volume.kind} without consent`];
}

/** What a member's removal would break: quorum, leadership, or a serving API server. */
export function brokenByRemoval(world: World, goingDown: SimHost): string[] {
    const { name } = goingDown.host;
    const others = [...world.hosts.values()].filter((host) => host !== goingDown && host.isMember);
    const living = others.filter((host) => isMemberUp(world, host)).length;
    return [
        ...(living * 2 <= others.length
            ? [`member of ${name} removed while ${living} of ${others.length} others live`]
            : []),
        ...(world.leader === name ? [`member of ${name} removed while it leads`] : []),
        ...(hasApiServer(goingDown) && isReady(world, goingDown)
            ? [`member of ${name} removed while its API server serves`]
            : []),
    ];
}

/** What a host's reset would break. */
export function brokenByReset(world: World, { host: { name }, hasNode, isMember }: SimHost): string[] {
    const left = [...world.pods.values()].filter((pod) => pod.node === name);
    return [
        ...(world.addressOwner === name ? [`${name} reset while it has the address`] : []),
        ...(hasNode ? [`${name} reset while the cluster counts on its node`] : []),
        ...(isMember ? [`${name} reset while etcd counts on its member`] : []),
        ...(left.length > 0 ? [`${name} reset with ${left.length} pods on it`] : []),
    ];
}

function hasApiServer({ host }: SimHost): boolean {
    return host.role === "control-plane";
}

/** What a renewal would break. It stops the etcd member, so the API server must have stopped first. */
export function brokenByRenewal(world: World, goingDown: SimHost): string[] {
    return brokenByServerStop(world, goingDown, "renewed");
}

/** What stopping the etcd member and the API server of a host would break. */
export function brokenByServerStop(world: World, goingDown: SimHost, what: string): string[] {
    const { name } = goingDown.host;
    const alike = [...world.hosts.values()].filter(
        (other) =>
            other !== goingDown &&
            ((goingDown.isMember && other.isMember) || (hasApiServer(goingDown) && hasApiServer(other))),
    );
    const out = alike.filter((host) => !isReady(world, host)).map(({ host }) => host.name);
    return [
        ...(out.length > 0 ? [`${name} ${what} while ${out.join()} is out`] : []),
        ...(world.leader === name && world.inventory.etcd.members.length > 2
            ? [`${name} ${what} while it leads etcd`]
            : []),
        ...(hasApiServer(goingDown) && !isOnly(world, "control-plane") ? brokenByApiStop(world, goingDown, what) : []),
    ];
}

/** Whether the endpoint sends a host no new API connections. */
export function isApiWithdrawn({ inventory, addressOwner, apiDrained }: World, name: string): boolean {
    return ["keepalived", "kube-vip"].includes(inventory.endpoint.kind) ? addressOwner !== name : apiDrained.has(name);
}

function brokenByApiStop(world: World, goingDown: SimHost, what: string): string[] {
    const { name } = goingDown.host;
    return [
        ...(isApiWithdrawn(world, name) ? [] : [`${name} ${what} while balancers send it API connections`]),
        ...(isApiStopped(world, goingDown) ? [] : [`${name} ${what} while its API server serves`]),
    ];
}

/** Every safety invariant that a reboot of this host would violate. */
export function brokenByReboot(world: World, goingDown: SimHost): string[] {
    const { name, ingress } = goingDown.host;
    const others = [...world.hosts.values()].filter((host) => host !== goingDown);
    const broken =
        goingDown.isMember || hasApiServer(goingDown) ? brokenByServerStop(world, goingDown, "rebooted") : [];
    if (ingress && others.some(({ host }) => host.ingress)) {
        const states = world.inventory.loadBalancers.map(({ host }) => world.ingress.get(`${host}/${name}`));
        if (!states.every((state) => state === "maint"))
            broken.push(`${name} rebooted while balancers send it requests`);
        const peers = others.filter(({ host }) => host.ingress);
        const alive = peers.filter(({ host }) => !world.drains?.[host.name]?.fence);
        const outs = (alive.length > 0 ? alive : peers).filter((peer) => !isIngressServing(world, peer));
        if (outs.length > 0)
            broken.push(`${name} rebooted while ingress of ${outs.map(({ host }) => host.name).join()} is out`);
    }
    if (isBalancer(world, goingDown) && world.inventory.loadBalancers.length > 1) {
        if (world.addressOwner === name) broken.push(`${name} rebooted while it has the address`);
        const serving = others.filter((other) => isBalancer(world, other) && isBalancing(world, other));
        if (serving.every(({ host }) => isKeepalivedStopped(world, host.name))) {
            broken.push(`${name} rebooted while no other balancer serves`);
        }
    }
    const zoneOf = ({ host, zone }: SimHost) => host.zone ?? zone;
    const elsewhere = others.find(
        (other) => zoneOf(other) !== zoneOf(goingDown) && (!isUp(world, other) || other.cordonedBy !== undefined),
    );
    if (elsewhere) broken.push(`${name} rebooted while ${elsewhere.host.name} of another zone is out of service`);
    if (isNode(goingDown.host)) {
        if (world.now < (goingDown.pausedUntil ?? 0)) broken.push(`${name} rebooted while its kubelet is paused`);
        broken.push(...brokenByPodStop(world, goingDown, "rebooted"));
        if (goingDown.cordonedBy === undefined) broken.push(`${name} rebooted without a cordon`);
        const left = [...world.pods.values()].filter((pod) => pod.node === name);
        if (left.length > 0 && !isOnly(world, "control-plane", "worker"))
            broken.push(`${name} rebooted with ${left.length} pods on it`);
    }
    return broken;
}

function isIngressServing(world: World, host: SimHost): boolean {
    return (
        isIngressReady(world, host) &&
        world.inventory.loadBalancers.every(
            ({ host: balancer }) => world.ingress.get(`${balancer}/${host.host.name}`) === "ready",
        )
    );
}
