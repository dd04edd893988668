import { finish, run } from "../../../lab/process";
import { ipv6Address, labNetwork, managementAddress } from "../../../lab/topology";
import type { ClusterLab } from "../clusterLab";
import { succeeds } from "./hardened";

const NAMESPACE = `quorate-outsider-${process.pid}`;
const PORT = "vb-outsider";

/** A machine outside the hosts' network, which the lab's gateway routes to. Over IPv6, it is on the hosts' link. */
export class Outsider {
    readonly address = managementAddress("10.89.0.200");
    readonly ipv6Address = ipv6Address("10.89.0.200");

    constructor(private readonly lab: ClusterLab) {}

    /** @param node the address of its gateway to pods and Services */
    async start(node: string): Promise<void> {
        await run("ip", ["netns", "add", NAMESPACE]);
        const veth = `ip link add ${PORT} address fe:ff:ff:ff:ff:fe up master ${labNetwork.bridge} type veth peer name eth0 netns ${NAMESPACE}`;
        await succeeds(this.lab.inNamespace(veth.split(" ")));
        await this.run(`ip link set lo up; ip link set eth0 up
            ip address add ${this.address}/24 dev eth0
            ip address add ${this.ipv6Address}/64 dev eth0 nodad
            ip route add ${labNetwork.cidr} via ${managementAddress(labNetwork.gateway)}
            for network in 10.244.0.0/16 10.96.0.0/12; do ip route add $network via ${node} dev eth0 onlink; done`);
    }

    async stop(): Promise<void> {
        await this.lab.inNamespace(["ip", "link", "del", PORT]);
        await finish("ip", ["netns", "del", NAMESPACE]);
    }

    /** The command line that runs a script there. */
    words(script: string): string[] {
        return ["nsenter", `--net=/run/netns/${NAMESPACE}`, "bash", "-ec", script];
    }

    run(script: string): Promise<string> {
        return succeeds(this.lab.inNamespace(this.words(script)));
    }

    /** Those of the targets, each `ADDRESS/PORT`, that accept its connection. */
    async reaches(targets: readonly string[]): Promise<string[]> {
        const tries = targets.map((one) => `timeout 5 bash -c ': </dev/tcp/${one}' 2>/dev/null && echo ${one} &`);
        const open = (await this.run(`${tries.join("\n")}\nwait`)).split("\n");
        return targets.filter((target) => open.includes(target));
    }
}
