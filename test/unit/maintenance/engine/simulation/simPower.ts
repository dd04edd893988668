import { PowerError, powerRecordSchema } from "../../../../../maintenance/ports/power";
import { nameOf, replace } from "./simControllers";
import type { Request } from "./simPorts";
import type { SimHost, World } from "./world";
import { isUp } from "./worldRules";

/** Kubernetes' pod garbage collector runs this often. */
const GC_MILLISECONDS = 20_000;

/** Gives every host a BMC. @param isVerified whether `reboot --verify-power` has already run */
export function withPower(world: World, isVerified = true): World {
    for (const [name, { host }] of world.hosts) {
        host.power = { agent: "/usr/sbin/fence_ipmilan", options: { ip: name } };
        if (isVerified) world.power = { ...world.power, [name]: { verified: { hash: name, at: iso(world) } } };
    }
    return world;
}

/** Simulates a kernel lockup: the host is unreachable but has power, so it may still write to its volumes. */
export function hang(world: World, name: string): void {
    Object.assign(world.hosts.get(name)!, { upAt: Infinity, readyAt: Infinity, notReadyAt: world.now });
    const others = [...world.hosts.values()].filter((host) => isUp(world, host));
    if (world.leader === name) world.leader = others.find(({ isMember }) => isMember)!.host.name;
    if (world.addressOwner === name)
        world.addressOwner = world.inventory.loadBalancers.find(({ host }) => host !== name)!.host;
}

/** Cuts a host's power. */
export function turnOff(world: World, host: SimHost): void {
    if (isUp(world, host)) hang(world, host.host.name);
    host.isOff = true;
}

/** Suspends a virtual machine. Its agent reports it as off, and `on` resumes its processes. */
export function suspend(world: World, name: string): void {
    turnOff(world, Object.assign(world.hosts.get(name)!, { isSuspended: true }));
}

function turnOn(world: World, host: SimHost): void {
    if (!host.isSuspended) return boot(world, host);
    Object.assign(host, { isSuspended: false, isOff: false, upAt: world.now, readyAt: world.now });
}

/** Boots a host, after a reboot or a power-on. */
export function boot(world: World, host: SimHost): void {
    if (host.taintedAt !== undefined) world.violations.push(`${host.host.name} boots with the out-of-service taint`);
    host.isOff = false;
    host.boots++;
    host.notReadyAt = world.now;
    delete host.disconnectedUntil;
    world.handWritten?.stoppedAt.delete(host.host.name);
    host.apiStoppedAt = undefined;
    host.upAt = host.trouble === "never-back" ? Infinity : world.now + (world.bootMilliseconds ?? BOOT_MILLISECONDS);
    host.readyAt = host.trouble === "none" ? host.upAt + READY_MILLISECONDS : Infinity;
    host.ingressReadyAt = host.readyAt + INGRESS_MILLISECONDS;
}

const BOOT_MILLISECONDS = 4000;
export const READY_MILLISECONDS = 6000;
/** The time from a node's readiness, or kubelet's return, until its ingress controller responds. */
export const INGRESS_MILLISECONDS = 2000;

/** Fence agents. A host's settings control the host that their `ip` names. */
export function power(world: World, request: Request) {
    const addressOf = (name: string) => world.hosts.get(name)!.host.power!.options.ip!;
    const controlledHost = (name: string) => {
        const host = world.hosts.get(addressOf(name));
        if (host === undefined || host.hasDeadBmc) throw new PowerError("fence_ipmilan status timed out after 60s");
        return host;
    };
    return {
        read: request(() => world.power ?? {}),
        write: request((record) => void (world.power = powerRecordSchema.parse(record))),
        settingsHash: async (name: string) => addressOf(name),
        status: request((name: string) => (controlledHost(name).isOff ? "off" : "on")),
        off: request((name: string) => {
            const host = controlledHost(name);
            if (isUp(world, host) && world.now >= host.readyAt)
                world.violations.push(`the healthy ${host.host.name} has lost power`);
            host.powerCuts = (host.powerCuts ?? 0) + Number(!host.isOff);
            turnOff(world, host);
        }),
        on: request((name: string) => void (controlledHost(name).isOff && turnOn(world, controlledHost(name)))),
        respondsTo: request((name: string, peer: string) => {
            if (!isUp(world, world.hosts.get(peer)!)) throw new Error(`${peer}: no answer`);
            return isUp(world, world.hosts.get(name)!);
        }),
        previousKernelLog: request((name: string) => {
            if (!isUp(world, world.hosts.get(name)!)) throw new Error(`${name}: no answer`);
            return world.hosts.get(name)!.kernelLog ?? [];
        }),
    };
}

/** The out-of-service taint, which must never be on a host that has power. */
export function outOfService(world: World, request: Request) {
    const podsOn = (name: string) => [...world.pods.values()].filter(({ node }) => node === name);
    return {
        setOutOfService: request((name: string, isOut: boolean) => {
            const host = world.hosts.get(name)!;
            if (isOut && !host.isOff) world.violations.push(`${name} has the out-of-service taint while it has power`);
            if (isOut && !world.drains?.[name]?.fence) world.violations.push(`${name} is tainted without a record`);
            host.taintedAt = isOut ? (host.taintedAt ?? world.now) : undefined;
        }),
        strandedPods: request((name: string) => {
            const { taintedAt = Infinity } = world.hosts.get(name)!;
            if (world.now >= taintedAt + GC_MILLISECONDS) podsOn(name).forEach((pod) => replace(world, pod));
            return {
                leaving: podsOn(name).map((pod) => `default/${nameOf(pod)}`),
                tolerating: [],
                claims: [],
                unready: [],
            };
        }),
    };
}

function iso({ now }: World): string {
    return new Date(now).toISOString();
}
