import { type ClusterConfig, type ClusterConfigInput, parseClusterConfig } from "../../../model/clusterConfig";

export const HOST_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAILhhdQ63to/zjFXoIy3b0YHGurAwnykidjqwO/rwYFDK";

/** A distinct host key for each of up to a hundred addresses. */
export function hostKeyOf(address: string): string {
    return HOST_KEY.slice(0, -2) + address.slice(-2);
}

/** The key of a reinstalled machine. */
export const OTHER_HOST_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJXZvZ7BfWHI2z1nxm0o0ZjZyM0c1xT9zUrpXfyJ0abc";

type HostInput = ClusterConfigInput["hosts"][number];

/** A host's entry in a configuration file. Its address ends in `lastByte`. */
export function hostInput(role: HostInput["role"], name: string, lastByte: number): HostInput {
    return { name, address: `10.89.0.${lastByte}`, role, hostKey: HOST_KEY };
}

/** Two load balancers, three control planes and three workers, with every default omitted. */
export function sampleInput(): ClusterConfigInput {
    return {
        name: "sample",
        versions: { kubernetes: "v1.36.3" },
        hosts: [
            hostInput("load-balancer", "lb1", 11),
            hostInput("load-balancer", "lb2", 12),
            hostInput("control-plane", "cp1", 21),
            hostInput("control-plane", "cp2", 22),
            hostInput("control-plane", "cp3", 23),
            hostInput("worker", "w1", 31),
            hostInput("worker", "w2", 32),
            hostInput("worker", "w3", 33),
        ],
        endpoint: { address: "10.89.0.10" },
        network: { hosts: "10.89.0.0/24" },
        artifacts: { source: "release" },
    };
}

/** Turns the sample into three machines whose control planes also run the load balancers and ordinary pods. */
export function onControlPlanes(input: ClusterConfigInput): void {
    input.hosts = input.hosts.filter(({ role }) => role === "control-plane");
    input.schedulePodsOnControlPlanes = true;
    input.endpoint = {
        ...input.endpoint,
        placement: "control-planes",
        port: 8443,
        ingress: [{ name: "ingress-http", port: 80, targetPort: 8080 }],
    };
}

/** Gives the sample three external etcd hosts and two control planes. */
export function withExternalEtcd(input: ClusterConfigInput): void {
    const hosts = input.hosts.filter(({ name }) => name !== "cp3");
    input.hosts = [...hosts, ...[1, 2, 3].map((number) => hostInput("etcd", `e${number}`, 14 + number))];
    input.etcd = { topology: "external" };
}

/** The sample after `change`, which may violate the types. */
export function inputWith(change: (input: ClusterConfigInput) => void): ClusterConfigInput {
    const input = sampleInput();
    change(input);
    return input;
}

/** The sample after `change`, validated and with its defaults. */
export function configWith(change: (input: ClusterConfigInput) => void = () => undefined): ClusterConfig {
    return parseClusterConfig(inputWith(change));
}
