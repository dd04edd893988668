import type { ClusterConfig, HostConfig } from "./clusterConfig";
import type { ConfigProblem } from "./configError";
import { balancerHosts, balancerRole, ingressHosts, isNode, nodeHosts, sshLogin } from "./hosts";
import { STATUS_PORT, programPorts } from "./ports";
import { problem } from "./rule";

/** What HAProxy has beside ingress: the API, its own status, and hosts that it looks at. */
const OWN_NAMES = ["k8s-api", "status", "hosts"];
/** Ends of the names of backends that stand beside others. */
const BESIDE = ["-reads", "-unchecked", "-certified"];

/** Every frontend and backend of HAProxy has a name of its own. */
export function frontendNames({ endpoint: { ingress } }: ClusterConfig): ConfigProblem[] {
    return ingress.flatMap(({ name }, index) => {
        const path = `endpoint.ingress[${index}].name`;
        const others = [...OWN_NAMES, ...ingress.slice(0, index).map((other) => other.name)];
        if (others.includes(name)) return [problem(path, `"${name}" is used by another frontend; choose another name`)];
        const end = BESIDE.find((one) => name.endsWith(one));
        return end === undefined
            ? []
            : [problem(path, `"${name}" has a suffix that is reserved for quorate's backends; remove "${end}"`)];
    });
}

/** Every port has one listener: a frontend, the hosts' SSH, or a program of the cluster. What is told first is enough. */
export function freePorts(config: ClusterConfig): ConfigProblem[] {
    const found = [
        ...takenFromSsh(config),
        ...takenOnLoopback(config),
        ...takenByFrontends(config),
        ...takenOnBalancers(config),
        ...takenByBalancers(config),
        ...takenOnNodes(config),
    ];
    return found.filter(({ path }, index) => found.findIndex((other) => other.path === path) === index);
}

/** What load balancers listen on for clients. */
const frontendPorts = ({ port, ingress }: ClusterConfig["endpoint"]) => [port, ...ingress.map((one) => one.port)];

/** SSH was there first: a program of the cluster would not start. */
function takenFromSsh(config: ClusterConfig): ConfigProblem[] {
    return config.hosts.flatMap((host, index) => {
        const { port } = sshLogin(config, host);
        if (isLocalBalancer(config.endpoint, port) || !programPorts(config, host).includes(port)) return [];
        const message =
            `${port} is in use on ${host.name}, by Kubernetes or HAProxy's status page; configure sshd to listen ` +
            "on another port";
        return [problem(host.sshPort === undefined ? "ssh.port" : `hosts[${index}].sshPort`, message)];
    });
}

/** A program that listens on all addresses has the port of a local load balancer, too. So have the others, where they run on nodes. */
function takenOnLoopback(config: ClusterConfig): ConfigProblem[] {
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

function takenByFrontends({ endpoint }: ClusterConfig): ConfigProblem[] {
    return endpoint.ingress.flatMap(({ port }, index) => {
        const others = [endpoint.port, STATUS_PORT, ...endpoint.ingress.slice(0, index).map((other) => other.port)];
        if (!others.includes(port)) return [];
        return [
            problem(
                `endpoint.ingress[${index}].port`,
                `${port} is in use by another frontend; write a free port, or remove this frontend`,
            ),
        ];
    });
}

function takenOnBalancers(config: ClusterConfig): ConfigProblem[] {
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

/** Whose port is another one's is told where that port stands. */
function isLocalBalancer({ localBalancer, localBalancerPort }: ClusterConfig["endpoint"], port: number): boolean {
    return localBalancer && port === localBalancerPort;
}

/** Where the balancers run on hosts with the ingress proxy, that one listens elsewhere. */
function takenByBalancers(config: ClusterConfig): ConfigProblem[] {
    const { endpoint } = config;
    const ports = frontendPorts(endpoint);
    const balancers = balancerHosts(config);
    if (!ingressHosts(config).some((host) => isNode(host) && balancers.includes(host))) return [];
    return endpoint.ingress.flatMap(({ port, targetPort }, index) =>
        ports.includes(targetPort ?? port)
            ? [
                  problem(
                      `endpoint.ingress[${index}].targetPort`,
                      `${targetPort ?? port} is a port of the load balancers, which run on the same hosts; ` +
                          "write another port on which the ingress controller listens",
                  ),
              ]
            : [],
    );
}

function takenOnNodes(config: ClusterConfig): ConfigProblem[] {
    return config.endpoint.ingress.flatMap(({ port, targetPort }, index) => {
        const target = targetPort ?? port;
        const node = ingressHosts(config).find((host) =>
            [sshLogin(config, host).port, ...programPorts(config, host)].includes(target),
        );
        if (node === undefined) return [];
        const message = `${target} is in use on ${node.name}, by SSH or Kubernetes`;
        const at = `endpoint.ingress[${index}]`;
        return targetPort === undefined
            ? [
                  problem(
                      `${at}.port`,
                      `${message}; write targetPort, another port on which the ingress controller listens`,
                  ),
              ]
            : [problem(`${at}.targetPort`, `${message}; write another port`)];
    });
}
