import { ConfigError, type ConfigProblem } from "../model/configError";
import { type ClusterInventory, inventoryBalancers } from "../model/inventory";
import type { SkipperConfig, WorkloadsConfig } from "../model/workloadsConfig";

/** The organization and project, for completing a short stack name. */
export interface Project {
    readonly organization: string;
    readonly project: string;
}

/** A stack's name for a StackReference. A short name refers to this project. */
export function referenceTo(stack: string, { organization, project }: Project): string {
    return stack.includes("/") ? stack : `${organization}/${project}/${stack}`;
}

/**
 * Warns about load balancer frontends behind which nothing of this stack listens. A backend without servers blocks
 * every reboot.
 * @throws ConfigError if no frontend leads to the ingress controller, or one sends a PROXY header that it would reject
 */
export function proxyWarnings(config: WorkloadsConfig, inventory: ClusterInventory): readonly string[] {
    const { cluster, ingress, applications } = config;
    if (ingress.controller === "none") return [];
    const hasTls = terminatesTls(ingress, inventory);
    const frontends = ingressFrontends(inventory);
    const others = frontends.filter(({ target }) => target !== ingress.port && !(hasTls && target === ingress.tlsPort));
    if (frontends.length > 0 && others.length === frontends.length) {
        const targets = [...new Set(others.map(({ target }) => target))].join(" or ");
        const message =
            `${ingress.port}, but the load balancers forward to port ${targets} of the ingress hosts; use that ` +
            `port, or change endpoint.ingress of the stack "${cluster}"`;
        throw new ConfigError("quorate:workloads", [{ path: "ingress.port", message }]);
    }
    const problems = proxyProtocolProblems(ingress, inventory, cluster);
    if (problems.length > 0) throw new ConfigError("quorate:workloads", problems);
    const unserved = others.map(
        ({ name, port, target }) =>
            `the load balancers' frontend ${name} (port ${port}) forwards to port ${target} of the ingress ` +
            "hosts, where Skipper does not listen. `quorate reboot` refuses until something listens there: " +
            `set ingress.tls and ingress.tlsPort, install something else, or remove ${name} from endpoint.ingress of the stack "${cluster}"`,
    );
    const unused = applications.flatMap(({ name, tlsSecret }) =>
        hasTls || tlsSecret === undefined ? [] : [`the tlsSecret of ${name} has no effect; set ingress.tls: true`],
    );
    return [...unserved, ...unused, ...trustWarnings(ingress, inventory)];
}

/** The load balancers that `proxyProtocolFrom` lacks, as it would list them. */
function untrustedBalancers({ proxyProtocolFrom = [] }: SkipperConfig, inventory: ClusterInventory): string[] {
    return inventoryBalancers(inventory)
        .filter(({ address }) => !proxyProtocolFrom.some((network) => network.contains(address)))
        .map(({ address }) => `${address}/32`);
}

/**
 * Warns if Skipper's `proxyProtocolFrom` does not match the load balancers. For an external load balancer, the
 * inventory has no address, and has its ports only if there is a hook.
 */
function trustWarnings(skipper: SkipperConfig, inventory: ClusterInventory): string[] {
    const { proxyProtocolFrom = [] } = skipper;
    if (proxyProtocolFrom.length > 0) {
        const untrusted = untrustedBalancers(skipper, inventory);
        const message =
            "ingress.proxyProtocolFrom needs the load balancers' own addresses, not the VIP, or Skipper will reject " +
            `their PROXY headers; add ${untrusted.join(", ")}`;
        return untrusted.length > 0 ? [message] : [];
    }
    const main = mainPort(skipper, inventory);
    return (inventory.balancerHook?.backends ?? [])
        .filter(({ proxyProtocol, servers }) => proxyProtocol === true && servers[0]?.port === main)
        .map(
            ({ name }) =>
                `ingress.proxyProtocolFrom is empty, so Skipper rejects the PROXY protocol that the frontend ${name} ` +
                "sends; add the addresses of your load balancer and of the control planes",
        );
}

/** Skipper 0.26 reads PROXY headers only on its main listener, which is the TLS port if it has one. */
function mainPort(skipper: SkipperConfig, inventory: ClusterInventory): number {
    return terminatesTls(skipper, inventory) ? skipper.tlsPort : skipper.port;
}

function proxyProtocolProblems(skipper: SkipperConfig, inventory: ClusterInventory, cluster: string): ConfigProblem[] {
    const main = mainPort(skipper, inventory);
    const untrusted = untrustedBalancers(skipper, inventory);
    return ingressFrontends(inventory).flatMap(({ name, target, proxyProtocol }) => {
        if (!proxyProtocol) return [];
        if (target === main && untrusted.length > 0) {
            const message = `the frontend ${name} sends the PROXY protocol, which Skipper would reject; add ${untrusted.join(", ")}`;
            return [{ path: "ingress.proxyProtocolFrom", message }];
        }
        if (target === main || target !== skipper.port) return [];
        const message =
            `with TLS, Skipper accepts the PROXY protocol only on tlsPort; remove proxyProtocol from ${name} in ` +
            `endpoint.ingress of the stack "${cluster}", and write protocol: http there to get X-Forwarded-For`;
        return [{ path: "ingress.port", message }];
    });
}

/** Skipper on an older cluster keeps its ports and permissions unless `tls` is set. */
export function terminatesTls({ tls, port, tlsPort }: SkipperConfig, inventory: ClusterInventory): boolean {
    const isForwarded = ingressFrontends(inventory).some(
        ({ target, protocol }) => target === tlsPort && protocol === "tcp",
    );
    return tls ?? (inventory.securityPreset === "hardened" && isForwarded && tlsPort !== port);
}

/** The load balancers' ports that lead to ingress hosts, each with its target port. All load balancers are alike. */
function ingressFrontends({ loadBalancers }: ClusterInventory) {
    const { frontends = [], backends = [] } = loadBalancers[0] ?? {};
    return frontends.flatMap(({ name, port, backend: wanted }) => {
        const backend = backends.find((candidate) => candidate.name === wanted && candidate.purpose === "ingress");
        return (backend?.servers ?? []).slice(0, 1).map((server) => ({
            name,
            port,
            target: server.port,
            protocol: backend?.protocol,
            proxyProtocol: backend?.proxyProtocol,
        }));
    });
}
