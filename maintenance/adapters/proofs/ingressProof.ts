import { Duration } from "../../../model/duration";
import { inventoryHosts, type ClusterInventory, type InventoryHost } from "../../../model/inventory";
import { settableBalancers } from "../../cluster/balancers";
import { isAmong, type ServerName } from "../../cluster/downServers";
import type { IngressRoute, Proof } from "../../cluster/hosts";
import { hasNoReadyPod, type MovableIngress } from "../../cluster/services";
import { errorLine } from "../../base/errorLine";
import type { ApiCaller } from "../kubernetes/apiCaller";
import { movableIngress } from "../kubernetes/movableIngress";
import { httpRoutes } from "./httpRoutes";
import { ingressRoutes } from "./ingressRoutes";
import {
    ANSWERS,
    closedPortsScript,
    ingressChoiceScript,
    ingressScript,
    type IngressTarget,
} from "../../../steps/proofs/ingressScripts";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk, RemoteError, type Remote } from "../ssh/remote";

const TIMEOUT = Duration.seconds(60);
/** No zone has it (RFC 6761), and no Ingress by accident. */
const NOBODY = "nobody.quorate.invalid";
const ROOT: IngressRoute = { hostHeader: undefined, path: "/" };

/** What the proof needs beside SSH. */
export interface IngressProofOptions {
    readonly inventory: ClusterInventory;
    readonly route: IngressRoute | undefined;
    readonly api: ApiCaller;
    /** Servers that are neither verified nor compared with. */
    readonly down?: readonly ServerName[] | undefined;
}

/**
 * Has a balancer host send real requests to the ingress ports of one host (TRAPS 63), or another node where the balancer is the user's. A route of the user's must answer
 * below 400. Without one, a route of some Ingress or HTTPRoute is asked for, and must answer as it does through another host: one that
 * is answered there otherwise than a name that nobody has. Where none is, the proof passes with a doubt.
 * Ports that cannot respond, because the drain has moved their pods, are left out.
 */
export async function ingressProof(remote: Remote, options: IngressProofOptions, host: string): Promise<Proof> {
    const targets = await targetsOf(options, host, await readMovable(options));
    const output = await askedBy(
        askers(options.inventory, host),
        remote,
        ingressScript(targets),
        `the ingress of ${host}`,
    );
    const lines = output.split("\n");
    const said = (verdict: string) =>
        lines.filter((line) => line.startsWith(`${verdict} `)).map((line) => line.slice(verdict.length + 1));
    const proven = said("proven");
    const good = [...proven, ...said("alike")];
    if (good.length < targets.length) {
        const failed = said("failed");
        const seen = failed[0] ?? `unexpected output from the check of ${host}: ${output.trim()}`;
        const byPort = targets.flatMap(({ through }) =>
            failed
                .filter((line) => line.includes(` through ${through} returns `))
                .map((line) => [through, line] as const),
        );
        const isComplete = good.length + byPort.length === targets.length;
        return { passed: false, seen, ...(isComplete && { failures: Object.fromEntries(byPort) }) };
    }
    const answered = `${good.join(" and ")} responded ${ANSWERS} times in a row`;
    if (proven.length > 0 || targets.length === 0) return { passed: true, seen: answered };
    const optional = await optionalProof(remote, options, host);
    if (optional?.passed) return optional;
    const doubt = doubtOf(targets);
    return { passed: true, seen: `${answered}, but no route was verified: ${doubt}`, doubt };
}

/** Where comparing hosts verifies nothing, as behind a plain NodePort, a success of the application's own URL does. */
async function optionalProof(remote: Remote, options: IngressProofOptions, host: string): Promise<Proof | undefined> {
    if (!options.route?.isOptional) return undefined;
    return ingressProof(remote, { ...options, route: { ...options.route, isOptional: false } }, host);
}

/** Why the proof would pass with a doubt, as the cluster is now; empty when it would not. */
export async function ingressDoubt(remote: Remote, options: IngressProofOptions): Promise<string> {
    if (options.route !== undefined && !options.route.isOptional) return "";
    const movable = await readMovable(options);
    const servers = ingressBackends(options.inventory, movable).flatMap((backend) => backend.servers);
    const host = servers.at(-1)?.name;
    if (host === undefined) return "";
    const targets = (await targetsOf(options, host, movable)).filter(({ reference }) => reference !== undefined);
    if (targets.length === 0) return "";
    const script = ingressChoiceScript(targets);
    const output = await askedBy(askers(options.inventory, host), remote, script, "the ingress for a route");
    return output.trim() === "told" || (await optionalProof(remote, options, host))?.passed ? "" : doubtOf(targets);
}

/** The servers of verified backends that accept no connection from a load balancer. */
export async function closedIngress(remote: Remote, inventory: ClusterInventory): Promise<ServerName[]> {
    const servers = ingressBackends(inventory, []).flatMap(({ name: backend, servers }) =>
        servers.map(({ name: host, address, port }) => ({ backend, host, socket: `${address}/${port}` })),
    );
    if (servers.length === 0) return [];
    const script = closedPortsScript(servers.map(({ socket }) => socket));
    const closed = (await askedBy(askers(inventory, ""), remote, script, "the ingress ports")).split("\n");
    return servers.filter(({ socket }) => closed.includes(socket)).map(({ backend, host }) => ({ backend, host }));
}

/** The host's servers in the ingress backends, each with the way to ask it. */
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
        // The only node with a pod shows by itself which routes differ from an unknown host name.
        const alone = down !== undefined || movable.some(({ backend }) => backend === name) ? own : undefined;
        const other = servers.find((server) => server.name !== host) ?? alone;
        const scheme = protocol === "tcp" ? "https" : "http";
        const through = `${own.address}:${own.port}`;
        return [
            {
                through,
                ...(proxyProtocol === true && { proxyProtocol }),
                reference: isGiven || other === undefined ? undefined : `${other.address}:${other.port}`,
                nobody: `${scheme}://${NOBODY}/`,
                urls: routes.map(({ hostHeader, path }) => `${scheme}://${hostHeader ?? through}${path}`),
            },
        ];
    });
}

/** If the query fails, every port has to respond. */
function readMovable({ api, inventory }: IngressProofOptions): Promise<readonly MovableIngress[]> {
    return movableIngress(api, inventory).catch(() => []);
}

async function targetsOf(
    { inventory, route, api, down }: IngressProofOptions,
    host: string,
    movable: readonly MovableIngress[],
): Promise<IngressTarget[]> {
    if (route !== undefined && !route.isOptional) return ingressTargets(inventory, host, [route], true, movable, down);
    const [[first = ROOT, ...others], ofGateways] = await Promise.all([ingressRoutes(api), httpRoutes(api)]);
    // The first route must succeed if no other host responds. So it is never an HTTPRoute, whose Gateway may be elsewhere.
    const routes = [first, ...(route ? [route] : []), ...others, ...ofGateways];
    return ingressTargets(inventory, host, routes, false, movable, down);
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

function doubtOf(targets: readonly IngressTarget[]): string {
    const asked = targets.flatMap(({ reference }) => reference ?? []).join(" and ");
    return (
        `cannot verify that the ingress controller has loaded its routes: through ${asked}, every Ingress and HTTPRoute ` +
        "returns 400, 404 or the same response as an unknown host name; set --ingress-path and --ingress-host to " +
        "an application that returns a status below 400"
    );
}

/** The load balancer hosts, which may lack curl, and then the control planes, of which the probed host is last. */
function askers(inventory: ClusterInventory, host: string): InventoryHost[] {
    const controlPlanes = inventoryHosts(inventory, "control-plane");
    const isAsked = ({ name }: InventoryHost) => name === host;
    const balancers = inventory.loadBalancers.map((balancer) => inventoryHost(inventory, balancer.host));
    const others = controlPlanes.filter((other) => !isAsked(other));
    return [...new Set([...balancers, ...others, ...controlPlanes.filter(isAsked)])];
}

/** What a script says on the first of these hosts that can run it. @throws Error when none can */
async function askedBy(hosts: readonly InventoryHost[], remote: Remote, script: string, whom: string): Promise<string> {
    const failures: string[] = [];
    for (const host of hosts) {
        try {
            return await execOk(remote, host, script, { timeout: TIMEOUT, what: `probing ${whom}` });
        } catch (error) {
            if (!(error instanceof RemoteError)) throw error;
            failures.push(errorLine(error));
        }
    }
    const role = hosts[0]?.role.replace("-", " ");
    throw new Error(`no ${role} can probe ${whom}: ${failures.join("; ")}`);
}
