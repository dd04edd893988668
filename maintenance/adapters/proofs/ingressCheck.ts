import { Duration } from "../../../model/duration";
import { inventoryHosts, type ClusterInventory, type InventoryHost } from "../../../model/inventory";
import { isAmong, type ServerName, settableBalancers } from "../../ports/balancers";
import type { IngressRoute, CheckResult } from "../../ports/hosts";
import { hasNoReadyPod, type MovableIngress } from "../../ports/services";
import { errorLine } from "../../base/errors";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { movableIngress } from "../kubernetes/movableIngress";
import { httpRoutes } from "./httpRoutes";
import { ingressRoutes } from "./ingressRoutes";
import {
    REQUIRED_RESPONSES,
    closedPortsScript,
    ingressChoiceScript,
    ingressScript,
    type IngressTarget,
} from "../../../steps/proofs/ingressScripts";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk, RemoteError, type Remote } from "../ssh/remote";
import { linesOf } from "../../base/linesOf";

const TIMEOUT = Duration.seconds(60);
/** A host name that no DNS zone has (RFC 6761), so no Ingress matches it by accident. */
const UNKNOWN_HOST = "nobody.quorate.invalid";
const ROOT: IngressRoute = { hostHeader: undefined, path: "/" };

/** The dependencies of {@link ingressCheck}, apart from SSH. */
export interface IngressCheckOptions {
    readonly inventory: ClusterInventory;
    readonly route: IngressRoute | undefined;
    readonly api: ApiCaller;
    /** Servers that are neither verified nor compared with. */
    readonly down?: readonly ServerName[] | undefined;
}

/**
 * Verifies a host's ingress controller with real requests to its ingress ports (TRAPS 63). A load balancer host sends
 * them, or another node if the load balancer is external.
 *
 * A route that the user has named must return a status below 400. Without one, quorate picks an Ingress or HTTPRoute
 * that another host serves differently from an unknown host name, and requires the same response from this host. If
 * there is no such route, the check passes as inconclusive. Ports that cannot respond, because the drain has moved
 * their pods, are skipped.
 */
export async function ingressCheck(remote: Remote, options: IngressCheckOptions, host: string): Promise<CheckResult> {
    const { targets, hasRoutes } = await targetsOf(options, host, await readMovable(options));
    const output = await runOnFirstHost(
        remote,
        options.inventory,
        host,
        ingressScript(targets),
        `the ingress of ${host}`,
    );
    const proven = linesOf(output, "proven");
    const good = [...proven, ...linesOf(output, "alike")];
    if (good.length < targets.length) {
        const failed = linesOf(output, "failed");
        const seen = failed[0] ?? `unexpected output from the check of ${host}: ${output.trim()}`;
        const byPort = targets.flatMap(({ through }) =>
            failed
                .filter((line) => ["returns", "gets"].some((verb) => line.includes(` through ${through} ${verb} `)))
                .map((line) => [through, line] as const),
        );
        const isComplete = good.length + byPort.length === targets.length;
        return { passed: false, seen, ...(isComplete && { failures: Object.fromEntries(byPort) }) };
    }
    const summary = `${good.join(" and ")} responded ${REQUIRED_RESPONSES} times in a row`;
    if (proven.length > 0 || targets.length === 0) return { passed: true, seen: summary };
    const optional = await optionalCheck(remote, options, host);
    if (optional?.passed) return optional;
    const whyInconclusive = inconclusiveReason(targets, hasRoutes);
    return { passed: true, seen: `${summary}, but no route was verified: ${whyInconclusive}`, whyInconclusive };
}

/**
 * A fallback for when comparing hosts is inconclusive, as behind a plain NodePort: a successful request to the
 * application's own URL verifies the host.
 */
async function optionalCheck(
    remote: Remote,
    options: IngressCheckOptions,
    host: string,
): Promise<CheckResult | undefined> {
    if (!options.route?.isOptional) return undefined;
    return ingressCheck(remote, { ...options, route: { ...options.route, isOptional: false } }, host);
}

/** Why {@link ingressCheck} would be inconclusive in the cluster's current state; undefined if it would not. */
export async function whyIngressInconclusive(
    remote: Remote,
    options: IngressCheckOptions,
): Promise<string | undefined> {
    if (options.route !== undefined && !options.route.isOptional) return undefined;
    const movable = await readMovable(options);
    const servers = ingressBackends(options.inventory, movable).flatMap((backend) => backend.servers);
    const host = servers.at(-1)?.name;
    if (host === undefined) return undefined;
    const { targets: all, hasRoutes } = await targetsOf(options, host, movable);
    const targets = all.filter(({ reference }) => reference !== undefined);
    if (targets.length === 0) return undefined;
    const script = ingressChoiceScript(targets);
    const output = await runOnFirstHost(remote, options.inventory, host, script, "the ingress for a route");
    return output.trim() === "told" || (await optionalCheck(remote, options, host))?.passed
        ? undefined
        : inconclusiveReason(targets, hasRoutes);
}

/** The servers of verified backends that accept no connection from a load balancer. */
export async function closedIngress(remote: Remote, inventory: ClusterInventory): Promise<ServerName[]> {
    const servers = ingressBackends(inventory, []).flatMap(({ name: backend, servers }) =>
        servers.map(({ name: host, address, port }) => ({ backend, host, socket: `${address}/${port}` })),
    );
    if (servers.length === 0) return [];
    const script = closedPortsScript(servers.map(({ socket }) => socket));
    const closed = (await runOnFirstHost(remote, inventory, "", script, "the ingress ports")).split("\n");
    return servers.filter(({ socket }) => closed.includes(socket)).map(({ backend, host }) => ({ backend, host }));
}

/** The host's servers in the ingress backends, each with the requests to send to it. */
export function ingressTargets(
    inventory: ClusterInventory,
    host: string,
    routes: readonly IngressRoute[],
    isGiven: boolean,
    movable: readonly MovableIngress[] = [],
    down?: readonly ServerName[],
): IngressTarget[] {
    return ingressBackends(inventory, movable, down).flatMap(({ name, protocol, proxyProtocol, servers }) => {
        const own = servers.find((server) => server.name === host);
        if (own === undefined) return [];
        // If no other node has an ingress pod, this one is its own reference: it shows which routes respond differently
        // from an unknown host name.
        const alone = down !== undefined || movable.some(({ backend }) => backend === name) ? own : undefined;
        const other = servers.find((server) => server.name !== host) ?? alone;
        const scheme = protocol === "tcp" ? "https" : "http";
        const through = `${own.address}:${own.port}`;
        return [
            {
                through,
                ...(proxyProtocol === true && { proxyProtocol }),
                reference: isGiven || other === undefined ? undefined : `${other.address}:${other.port}`,
                nobody: `${scheme}://${UNKNOWN_HOST}/`,
                urls: routes.map(({ hostHeader, path }) => `${scheme}://${hostHeader ?? through}${path}`),
            },
        ];
    });
}

/** If the query fails, every port has to respond. */
function readMovable({ api, inventory }: IngressCheckOptions): Promise<readonly MovableIngress[]> {
    return movableIngress(api, inventory).catch(() => []);
}

async function targetsOf(
    { inventory, route, api, down }: IngressCheckOptions,
    host: string,
    movable: readonly MovableIngress[],
): Promise<{ readonly targets: IngressTarget[]; readonly hasRoutes: boolean }> {
    if (route !== undefined && !route.isOptional)
        return { targets: ingressTargets(inventory, host, [route], true, movable, down), hasRoutes: true };
    const [ofIngresses, ofGateways] = await Promise.all([ingressRoutes(api), httpRoutes(api)]);
    const [first = ROOT, ...others] = ofIngresses;
    // The first route must succeed if no other host responds, so it is never an HTTPRoute, whose Gateway may be
    // elsewhere.
    const routes = [first, ...(route ? [route] : []), ...others, ...ofGateways];
    const hasRoutes = ofIngresses.length + ofGateways.length > 0;
    return { targets: ingressTargets(inventory, host, routes, false, movable, down), hasRoutes };
}

function ingressBackends(
    inventory: ClusterInventory,
    movable: readonly MovableIngress[],
    down?: readonly ServerName[],
) {
    const [balancer] = settableBalancers(inventory);
    const probed = balancer?.backends.filter(({ purpose, unprobed }) => purpose === "ingress" && !unprobed) ?? [];
    return probed.map((backend) => ({
        ...backend,
        servers: backend.servers
            .filter(({ name }) => !hasNoReadyPod(movable, { backend: backend.name, host: name }))
            .filter(({ name }) => !isAmong(down, { backend: backend.name, host: name })),
    }));
}

function inconclusiveReason(targets: readonly IngressTarget[], hasRoutes: boolean): string {
    const references = targets.flatMap(({ reference }) => reference ?? []).join(" and ");
    const cause = hasRoutes
        ? `through ${references}, every Ingress and HTTPRoute returns 400, 404 or the same response as an unknown host name`
        : "found no Ingress or HTTPRoute that covers / or the path of a readiness probe";
    return (
        `cannot verify that the ingress controller has loaded its routes: ${cause}; ` +
        "set --ingress-path and --ingress-host to an application that returns a status below 400"
    );
}

/** The load balancer hosts, which may lack curl, and then the control planes, of which the probed host is last. */
function probingHosts(inventory: ClusterInventory, host: string): InventoryHost[] {
    const controlPlanes = inventoryHosts(inventory, "control-plane");
    const isTarget = ({ name }: InventoryHost) => name === host;
    const balancers = inventory.loadBalancers.map((balancer) => inventoryHost(inventory, balancer.host));
    const others = controlPlanes.filter((other) => !isTarget(other));
    return [...new Set([...balancers, ...others, ...controlPlanes.filter(isTarget)])];
}

/** Runs a script on the first of the probing hosts that can, and returns its output. @throws Error if none can */
async function runOnFirstHost(
    remote: Remote,
    inventory: ClusterInventory,
    probed: string,
    script: string,
    subject: string,
): Promise<string> {
    const hosts = probingHosts(inventory, probed);
    const failures: string[] = [];
    for (const host of hosts) {
        try {
            return await execOk(remote, host, script, { timeout: TIMEOUT, what: `probing ${subject}` });
        } catch (error) {
            if (!(error instanceof RemoteError)) throw error;
            failures.push(errorLine(error));
        }
    }
    const role = hosts[0]?.role.replace("-", " ");
    throw new Error(`no ${role} can probe ${subject}: ${failures.join("; ")}`);
}
