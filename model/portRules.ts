import type { ClusterConfig, HostConfig } from "./clusterFields";
import { type ConfigProblem, problem, problemIf } from "./configError";
import { balancerHosts, balancerRole, ingressHosts, isNode, nodeHosts, sshLogin } from "./hosts";
import { STATUS_PORT, programPorts } from "./ports";

/**
 * Names that quorate's HAProxy configuration already uses: for the API, the status page and the hosts' health checks.
 */
const RESERVED_NAMES = ["k8s-api", "status", "hosts"];
/** Suffixes of the auxiliary backends that quorate generates. */
const RESERVED_SUFFIXES = ["-reads", "-unchecked", "-certified"];

/** Every HAProxy frontend and backend needs a unique name. */
export function frontendNames({ endpoint: { ingress } }: ClusterConfig): ConfigProblem[] {
    return ingress.flatMap(({ name }, index) => {
        const path = `endpoint.ingress[${index}].name`;
        const others = [...RESERVED_NAMES, ...ingress.slice(0, index).map((other) => other.name)];
        if (others.includes(name)) return [problem(path, `"${name}" is used by another frontend; choose another name`)];
        const suffix = RESERVED_SUFFIXES.find((one) => name.endsWith(one));
        return suffix === undefined
            ? []
            : [problem(path, `"${name}" has a suffix that is reserved for quorate's backends; remove "${suffix}"`)];
    });
}

/**
 * Reports port conflicts between frontends, SSH and the cluster's components. Only the first conflict of each key is
 * reported.
 */
export function freePorts(config: ClusterConfig): ConfigProblem[] {
    const found = [
        ...sshPortConflicts(config),
        ...localBalancerConflicts(config),
        ...duplicateFrontendPorts(config),
        ...frontendConflicts(config),
        ...targetPortFrontendConflicts(config),
        ...targetPortNodeConflicts(config),
    ];
    return found.filter(({ path }, index) => found.findIndex((other) => other.path === path) === index);
}

/** The ports on which the load balancers accept clients. */
const frontendPorts = ({ port, ingress }: ClusterConfig["endpoint"]) => [port, ...ingress.map((one) => one.port)];

/** sshd already listens on its port, so a cluster component with the same port would not start. */
function sshPortConflicts(config: ClusterConfig): ConfigProblem[] {
    return config.hosts.flatMap((host, index) => {
        const { port } = sshLogin(config, host);
        if (isLocalBalancer(config.endpoint, port) || !programPorts(config, host).includes(port)) return [];
        const message =
            `${port} is in use on ${host.name}, by Kubernetes or HAProxy's status page; configure sshd to listen ` +
            "on another port";
        return [problem(host.sshPort === undefined ? "ssh.port" : `hosts[${index}].sshPort`, message)];
    });
}

/**
 * The node-local load balancer listens on 127.0.0.1, so it conflicts with any process that listens on all addresses of
 * the node. That includes the cluster's load balancers, if they run on nodes.
 */
function localBalancerConflicts(config: ClusterConfig): ConfigProblem[] {
    const { localBalancer, localBalancerPort: port } = config.endpoint;
    if (!localBalancer) return [];
    const frontends = (host: HostConfig) => (host.role === balancerRole(config) ? frontendPorts(config.endpoint) : []);
    const listens = (host: HostConfig) =>
        [sshLogin(config, host).port, ...programPorts(config, host), ...frontends(host)].filter((one) => one === port);
    const node = nodeHosts(config).find((host) => listens(host).length > 1);
    if (node === undefined) return [];
    const message = `${port} is in use on ${node.name}, by SSH, Kubernetes or another load balancer; write another port`;
    return [problem("endpoint.localBalancerPort", message)];
}

function duplicateFrontendPorts({ endpoint }: ClusterConfig): ConfigProblem[] {
    return endpoint.ingress.flatMap(({ port }, index) => {
        const others = [endpoint.port, STATUS_PORT, ...endpoint.ingress.slice(0, index).map((other) => other.port)];
        return problemIf(
            others.includes(port),
            `endpoint.ingress[${index}].port`,
            `${port} is in use by another frontend; write a free port, or remove this frontend`,
        );
    });
}

function frontendConflicts(config: ClusterConfig): ConfigProblem[] {
    const { endpoint } = config;
    const [balancer] = balancerHosts(config);
    if (endpoint.kind === "external" || balancer === undefined) return [];
    const sshPorts = balancerHosts(config).map((host) => sshLogin(config, host).port);
    const taken = [...sshPorts, ...programPorts(config, balancer)].filter((port) => !isLocalBalancer(endpoint, port));
    const frontends = [
        { path: "endpoint.port", port: endpoint.port },
        ...endpoint.ingress.map(({ port }, index) => ({ path: `endpoint.ingress[${index}].port`, port })),
    ];
    const [by, instead] = isNode(balancer)
        ? ["SSH, HAProxy's status page or Kubernetes", "another port, for example 8443"]
        : ["SSH or HAProxy's status page", "another port"];
    return frontends
        .filter(({ port }) => taken.includes(port))
        .map(({ path, port }) => problem(path, `${port} is in use on the load balancers, by ${by}; write ${instead}`));
}

/** A conflict with this port is reported only once, for the key `endpoint.localBalancerPort`. */
function isLocalBalancer({ localBalancer, localBalancerPort }: ClusterConfig["endpoint"], port: number): boolean {
    return localBalancer && port === localBalancerPort;
}

/** If load balancers run on ingress hosts, the ingress controller must not listen on a frontend's port. */
function targetPortFrontendConflicts(config: ClusterConfig): ConfigProblem[] {
    const { endpoint } = config;
    const ports = frontendPorts(endpoint);
    const balancers = balancerHosts(config);
    if (!ingressHosts(config).some((host) => isNode(host) && balancers.includes(host))) return [];
    return endpoint.ingress.flatMap(({ port, targetPort }, index) =>
        problemIf(
            ports.includes(targetPort ?? port),
            `endpoint.ingress[${index}].targetPort`,
            `${targetPort ?? port} is a port of the load balancers, which run on the same hosts; ` +
                "write another port on which the ingress controller listens",
        ),
    );
}

function targetPortNodeConflicts(config: ClusterConfig): ConfigProblem[] {
    return config.endpoint.ingress.flatMap(({ port, targetPort }, index) => {
        const target = targetPort ?? port;
        const node = ingressHosts(config).find((host) =>
            [sshLogin(config, host).port, ...programPorts(config, host)].includes(target),
        );
        if (node === undefined) return [];
        const message = `${target} is in use on ${node.name}, by SSH or Kubernetes`;
        const at = `endpoint.ingress[${index}]`;
        if (targetPort !== undefined) return [problem(`${at}.targetPort`, `${message}; write another port`)];
        const advice = "write targetPort, another port on which the ingress controller listens";
        return [problem(`${at}.port`, `${message}; ${advice}`)];
    });
}
