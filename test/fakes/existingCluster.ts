import { stringify } from "yaml";
import { type ExecResult, type Remote, type RemoteHost, UnreachableError } from "../../maintenance/adapters/ssh/remote";
import type { Responses } from "./apiServer";

const SYSTEM = "/api/v1/namespaces/kube-system";
export const CLUSTER_ID = "3f9a1c52-7b0e-4d11-8c55-0a1b2c3d4e5f";

/** A machine of a cluster that another installer has created. */
export interface Machine {
    name: string;
    address: string;
    role: "control-plane" | "worker" | "etcd" | "load-balancer";
    /** What describe.sh prints, in addition to the machine's identity. */
    prints: Record<string, string>;
    /** The SSH destinations at which the machine is reachable. */
    reachedAt: string[];
    /** The output of other host scripts, by script name. */
    scripts?: Record<string, string>;
    /** Overrides parts of its Node. */
    nodeInfo?: object;
    annotations?: object;
}

export const KUBEADM_API = {
    api: "yes",
    "api.secure-port": "6443",
    "api.client-ca-file": "/etc/kubernetes/pki/ca.crt",
};
export const KUBEADM_ETCD = {
    etcd: "yes",
    "etcd.data-dir": "/var/lib/etcd",
    "etcd.listen-client-urls": "https://127.0.0.1:2379",
    "etcd.trusted-ca-file": "/etc/kubernetes/pki/etcd/ca.crt",
    "etcd.healthcheck-client": "/etc/kubernetes/pki/etcd/healthcheck-client",
};

/** A machine at 192.0.2.`last`, reachable over SSH at that address. */
export function machine(name: string, last: number, role: Machine["role"], prints = {}): Machine {
    return { name: `${name}.example.org`, address: `192.0.2.${last}`, role, prints, reachedAt: [`192.0.2.${last}`] };
}

const KEEPALIVED = `supervisor\tunit keepalived
nft\tyes
line\tvrrp_instance api { nopreempt
line\tvirtual_ipaddress { 192.0.2.10 } }`;
const HAPROXY = `pid\t7
supervisor\tunit haproxy
listens\t5 *:6443
line\tlisten api
line\tbind :6443
${[1, 2, 3].map((index) => `line\tserver cp${index} 192.0.2.2${index}:6443`).join("\n")}`;

/** The `scripts` of a machine that serves the endpoint of {@link ExistingCluster}. */
export const BALANCER_SCRIPTS = {
    "keepalived with nginx": {
        "show-keepalived": KEEPALIVED,
        "show-listener": "program\tnginx\nsupervisor\tunit nginx",
    },
    "keepalived with ipvs": { "show-keepalived": `${KEEPALIVED}\nline\tvirtual_server 192.0.2.10 6443 { lb_kind DR }` },
    "keepalived with envoy": { "show-keepalived": KEEPALIVED, "show-listener": "program\tenvoy\nsupervisor\tother" },
    HAProxy: { "show-keepalived": KEEPALIVED, "show-haproxy": HAPROXY },
};

/** Three control planes with stacked etcd and a worker, as kubeadm creates them: the API's responses, and the hosts behind SSH. */
export class ExistingCluster implements Remote {
    machines = [
        ...[1, 2, 3].map((index) =>
            machine(`cp${index}`, 20 + index, "control-plane", { ...KUBEADM_API, ...KUBEADM_ETCD }),
        ),
        machine("w1", 31, "worker"),
    ];
    kubeadm = {
        clusterName: "kubernetes",
        controlPlaneEndpoint: "192.0.2.10:6443",
        networking: { podSubnet: "10.244.0.0/16", serviceSubnet: "10.96.0.0/12", dnsDomain: "cluster.local" },
    };
    dnsServices: Record<string, string> = { "kube-dns": "10.96.0.10" };
    /** Names that the hosts resolve. */
    names: Record<string, string> = {};
    /** The peer URLs of stale etcd members, which run on none of the machines. */
    staleMembers: string[] = [];

    constructor(private readonly ca: string) {}

    /** Finds a machine by its short host name. */
    machine(name: string): Machine {
        return this.machines.find((each) => each.name.startsWith(`${name}.`))!;
    }

    answers(): Responses {
        const nodes = this.machines.filter(({ role }) => role === "control-plane" || role === "worker");
        const services = Object.entries(this.dnsServices).map(([name, clusterIP]) => ({
            metadata: { name },
            spec: { clusterIP },
        }));
        return {
            "/version": { body: { gitVersion: "v1.36.3" } },
            "/api/v1/nodes": { body: { items: nodes.map(nodeOf) } },
            "/api/v1/pods": { body: { items: [] } },
            [SYSTEM]: { body: { metadata: { uid: CLUSTER_ID } } },
            [`${SYSTEM}/services`]: { body: { items: services } },
            [`${SYSTEM}/configmaps/quorate-inventory`]: { status: 404, body: {} },
            [`${SYSTEM}/configmaps/kube-root-ca.crt`]: { body: { data: { "ca.crt": this.ca } } },
            [`${SYSTEM}/configmaps/kubeadm-config`]: {
                body: { data: { ClusterConfiguration: stringify(this.kubeadm) } },
            },
        };
    }

    async exec(host: RemoteHost, command: string): Promise<ExecResult> {
        const destination = host.ssh.address ?? host.address;
        const reached = this.machines.find(({ reachedAt }) => reachedAt.includes(destination));
        if (reached === undefined) throw new UnreachableError(host.name, "no route to host");
        return { code: 0, stdout: this.output(reached, command), stderr: "" };
    }

    close(): void {}

    private output(on: Machine, command: string): string {
        if (command.startsWith("# quorate: describe-host")) {
            const { name, address, prints } = on;
            const identity = {
                "boot-id": `boot-${name}`,
                hostname: name,
                addresses: `127.0.0.1 ${address} `,
                source: address,
            };
            return Object.entries({ ...identity, ...prints })
                .map((pair) => `${pair.join(" ")}\n`)
                .join("");
        }
        if (command.startsWith("# quorate: resolve\n"))
            return Object.entries(this.names)
                .map((pair) => `${pair.join("\t")}\n`)
                .join("");
        const printed = on.scripts?.[/^# quorate: (\S+)/.exec(command)?.[1] ?? ""];
        if (printed !== undefined) return printed;
        const members = this.machines.filter(({ prints }) => "etcd" in prints);
        if (command.includes(" endpoint status "))
            return JSON.stringify([{ Status: { header: { member_id: members.indexOf(on) + 1 }, version: "3.6.10" } }]);
        if (!command.includes(" member list ")) return "";
        const listed = members.map(({ name, address, prints }) => ({
            name: prints["member"] ?? name,
            peerURLs: [`https://${prints["member.host"] ?? address}:2380`],
            clientURLs: [`https://${prints["member.host"] ?? address}:2379`],
        }));
        const all = [...listed, ...this.staleMembers.map((url) => ({ peerURLs: [url] }))];
        return JSON.stringify({ members: all.map((member, index) => ({ ID: index + 1, ...member })) });
    }
}

function nodeOf({ name, address, role, nodeInfo, annotations }: Machine): object {
    return {
        metadata: { name, annotations, labels: { [`node-role.kubernetes.io/${role}`]: "" } },
        status: {
            addresses: [
                { type: "InternalIP", address: "2001:db8::1" },
                { type: "InternalIP", address },
            ],
            nodeInfo: {
                bootID: `boot-${name}`,
                kubeletVersion: "v1.36.3",
                containerRuntimeVersion: "containerd://2.2.3",
                ...nodeInfo,
            },
        },
    };
}

/** A minimal cluster file. */
export const CLUSTER_FILE = `kind: ClusterFile
formatVersion: 1
name: prod
installer: kubeadm
context: admin@prod
id: ${CLUSTER_ID}
caHash: sha256:${"ab".repeat(32)}
versions: { kubernetes: v1.36.3, etcd: 3.6.10 }
endpoint: { address: 192.0.2.10, name: api.example.org }
hosts:
  - { name: cp1.example.org, role: control-plane, address: 192.0.2.21 }
  - { name: w1.example.org, role: worker, address: 192.0.2.31 }
`;
