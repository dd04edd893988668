import { isIP } from "node:net";
import { Cidr } from "../../model/address";
import {
    CLUSTER_FILE_KIND,
    type ClusterFileInput,
    clusterFileInventory,
    defaultMember,
    type HostInput,
    parseClusterFile,
} from "../../model/clusterFile";
import { layoutOf } from "../../model/hostLayout";
import {
    type ClusterInventory,
    inService,
    inventoryHosts,
    inventoryMembers,
    inventoryNodes,
} from "../../model/inventory";
import { STORED_FORMATS } from "../../model/storedFormat";
import { openClusterEtcd } from "../adapters/etcd/emptyCluster";
import type { ApiCaller } from "../adapters/kubernetes/client/apiCaller";
import { keyHashes } from "../adapters/host/keyHashes";
import type { ClusterAccess } from "../adapters/kubernetes/client/kubeconfig";
import { readClusterText } from "../adapters/readClusterFile";
import type { Remote } from "../adapters/ssh/remote";
import { errorLine, RefusedError } from "../base/errors";
import { noticeIfSlow } from "../base/noticeIfSlow";
import { balancersOf, discoverKubeVip } from "./balancers";
import { clusterFileText, disposableComments, withoutDefaults } from "./clusterFileText";
import { type ClusterObjects, readClusterObjects } from "./clusterObjects";
import { withEtcdHosts } from "./etcdHosts";
import { findBalancerHosts, findNodes, type FoundHost, refuseAny } from "./findHosts";
import {
    chosenName,
    knownBalancers,
    type PreviousFile,
    refuseOtherCluster,
    withFileSettings,
    withHostSettings,
} from "./previousFile";
import { type Login, resolveOn } from "./reachHosts";
import { freshReads } from "../adapters/kubernetes/client/freshReads";
import { sharedReads } from "../adapters/kubernetes/client/sharedReads";
import { openHostControl } from "../adapters/host/hostControl";
import { systemClock } from "../base/clock";
import { isAccepted, type LossFinding, offerOf } from "../drain/checks/losses";
import { evictable } from "../drain/evictablePods";
import { allLosses } from "../drain/podVerdict";

/** The input of discovery: access to the cluster, and the settings that cannot be discovered. */
export interface DiscoveryRequest {
    readonly api: ApiCaller;
    readonly access: Pick<ClusterAccess, "server" | "certificateAuthority">;
    readonly login: Login;
    readonly context?: string | undefined;
    readonly name?: string | undefined;
    /** SSH destinations. */
    readonly balancers: readonly string[];
    readonly previous?: PreviousFile;
    /** Prints what discovery waits for. */
    readonly report?: (line: string) => unknown;
}

/** A discovered cluster. */
export interface Discovery {
    /** The cluster file. */
    readonly text: string;
    /** Without the workers that SSH did not reach. */
    readonly inventory: ClusterInventory;
    readonly warnings: readonly string[];
}

/** For errors in discovered values. */
export const SUBJECT = "the discovered cluster";
const NETWORK_DEFAULTS = { services: "10.96.0.0/12", domain: "cluster.local" };

/** Reads a cluster, and changes nothing. @throws RefusedError; ConfigError for a discovered value that is not safe to use */
export async function discover(request: DiscoveryRequest): Promise<Discovery> {
    const { login, previous = {} } = request;
    const objects = await noticeIfSlow(readClusterObjects(request.api), () =>
        request.report?.(
            `waiting: the API at ${request.access.server} has not responded yet (--timeout ${login.timeout})`,
        ),
    );
    const caHash = caHashOf(objects, request.access);
    refuseOtherCluster(previous, { id: objects.id, caHash });
    const nodes = await findNodes(login, objects.nodes);
    const servers = await withEtcdHosts(login, nodes);
    refuseAny(
        servers
            .filter(({ entry }) => entry.etcd?.member ?? entry.role !== "worker")
            .filter(({ found }) => found["etcd"] && !found["etcd.data-dir"])
            .map(({ entry }) => `etcd on ${entry.name} has neither --data-dir nor ETCD_DATA_DIR`),
        "quorate reads etcd's flags and variables, not its --config-file",
    );
    const balancerNames = [...request.balancers, ...knownBalancers(previous)];
    const found = [...servers, ...(await findBalancerHosts(login, balancerNames, servers))];
    const draft: ClusterFileInput = {
        kind: CLUSTER_FILE_KIND,
        formatVersion: STORED_FORMATS.clusterFile.version,
        name: request.name ?? chosenName(previous) ?? defaultName(objects),
        installer: installerOf(found),
        context: request.context,
        id: objects.id,
        caHash,
        versions: { kubernetes: objects.version, etcd: "0.0.0" },
        endpoint: await endpointOf({ ...objects.kubeadm, server: request.access.server }, login, nodes[0]),
        network: networkOf(objects),
        ssh: withoutDefaults(login.ssh, {}),
        hosts: found.map((host) => entryOf(host, previous)),
        // The hosts' own power settings are not valid without the shared ones.
        ...(previous.power && { power: previous.power }),
    };
    const failures = found.flatMap(({ entry, failure }) =>
        failure === undefined ? [] : [[entry.name, failure] as const],
    );
    const unreached = failures.map(([name]) => name);
    // Validated before any discovered value reaches a host.
    const first = inService(clusterFileInventory(parseClusterFile(draft, SUBJECT), SUBJECT), unreached);
    const [etcd, balancers] = await Promise.all([readMembers(login.remote, first), balancersOf(login.remote, first)]);
    const setups = [...(balancers?.haproxy ?? []), ...(balancers?.keepalived ?? [])];
    const idle = inventoryHosts(first, "load-balancer").filter(
        ({ name }) => !setups.some(({ hosts }) => hosts.includes(name)),
    );
    refuseAny(
        idle.map(
            ({ name }) =>
                `${name} runs no HAProxy for ${first.endpoint.address}:${first.endpoint.port}, and no keepalived with another proxy`,
        ),
        "start the load balancer there, or remove that host from --balancer and from the cluster file",
    );
    const discovered: ClusterFileInput = {
        ...draft,
        versions: { ...draft.versions, etcd: etcd.version },
        hosts: draft.hosts.map((host) => ({
            ...host,
            etcd: withoutDefaults({ ...host.etcd, ...etcd.members.get(host.name) }, defaultMember(host)),
        })),
        balancers,
    };
    const merged = withFileSettings(discovered, previous);
    const kubeVip = await discoverKubeVip(login.remote, first);
    const file = { ...merged, balancers: withoutDefaults({ ...merged.balancers, kubeVip }, {}) };
    const comments = new Map(unreached.map((name) => [name, "SSH did not reach this host; check its destination."]));
    const warnings = [
        ...failures.map(
            ([name, failure]) =>
                `SSH does not reach worker ${name} (${failure}). It is in the file, but not among the load balancers' servers: run discover --save FILE when it is back, and until then pass --out-of-service ${name} to runs`,
        ),
        ...found.flatMap(encryptionWarning),
    ];
    const text = clusterFileText(file, comments);
    const inventory = inService(readClusterText(text, SUBJECT).inventory, unreached);
    const losses = await openLosses(request, inventory).catch((error: unknown) => {
        warnings.push(`the pods could not be checked for local data: ${errorLine(error)}`);
        return [];
    });
    const { entries } = offerOf(losses);
    if (entries.length > 0)
        warnings.push(
            `runs refuse to destroy local state unless it is listed in \`disposable\`: ${entries.join(", ")}`,
        );
    return { text: text + disposableComments(losses), inventory, warnings };
}

/** What a drain of each node would destroy without consent. A run waits for a running Job instead. */
async function openLosses({ api, login }: DiscoveryRequest, inventory: ClusterInventory): Promise<LossFinding[]> {
    const hosts = openHostControl(login.remote, { inventory, api, route: undefined, timeout: login.timeout });
    const reads = sharedReads(freshReads(api), systemClock);
    const pods = await evictable(
        reads,
        inventoryNodes(inventory).map(({ name }) => name),
    );
    return (await allLosses({ reads, hosts, clock: systemClock }, pods)).filter(
        (loss) => !loss.isRunningJob && !isAccepted(loss, inventory),
    );
}

/** A host's entry in the file. */
export function entryOf(host: FoundHost, previous: PreviousFile): HostInput {
    const { name, role, address, layout, etcd } = host.entry;
    const ssh = withoutDefaults({ address: host.destination, user: host.ssh?.user, port: host.ssh?.port }, { address });
    return withHostSettings(
        { name, role, address, ssh, layout: withoutDefaults(layout, layoutOf({})), etcd },
        host,
        previous,
    );
}

/** kubeadm calls every cluster `kubernetes`, and runs are stored by the cluster's name. */
function defaultName({ kubeadm, id }: ClusterObjects): string {
    const words = (kubeadm.clusterName ?? "")
        .toLowerCase()
        .slice(0, 40)
        .match(/[a-z0-9]+/g) ?? ["kubernetes"];
    return [...words, id.slice(0, 6)].join("-");
}

/** The tool whose paths the hosts have. */
export function installerOf(hosts: readonly FoundHost[]): ClusterFileInput["installer"] {
    return hosts.some(hasKubesprayPaths) ? "kubespray" : "kubeadm";
}

function hasKubesprayPaths({ entry: { layout } }: FoundHost): boolean {
    return (
        layout?.pkiDirectory === "/etc/kubernetes/ssl" || layout?.etcdCaFile?.startsWith("/etc/ssl/etcd/ssl/") === true
    );
}

function caHashOf({ rootCa }: ClusterObjects, { certificateAuthority }: DiscoveryRequest["access"]): string {
    const trusted = keyHashes(certificateAuthority);
    const hash = keyHashes(rootCa ?? certificateAuthority).find((each) => trusted.includes(each));
    if (hash !== undefined) return hash;
    throw new RefusedError(
        "discover",
        ["the kubeconfig does not trust the cluster's own CA, so it leads through a proxy"],
        "quorate contacts each API server; pass --kubeconfig with a copy of /etc/kubernetes/admin.conf",
    );
}

function networkOf({ kubeadm: { networking }, dnsService }: ClusterObjects): ClusterFileInput["network"] {
    const ipv4 = (list: string | undefined) => list?.split(/ *, */).find((cidr) => cidr.includes("."));
    const services = ipv4(networking?.serviceSubnet) ?? NETWORK_DEFAULTS.services;
    return withoutDefaults(
        { pods: ipv4(networking?.podSubnet), services, domain: networking?.dnsDomain, dnsService },
        { ...NETWORK_DEFAULTS, dnsService: { name: "kube-dns", address: Cidr.parse(services).addressAt(10) } },
    );
}

/** kubeadm's endpoint, else the kubeconfig's, else the first control plane. Loopback leads to a node-local proxy or a tunnel. */
export async function endpointOf(
    { controlPlaneEndpoint, server }: Partial<Record<"controlPlaneEndpoint" | "server", string | undefined>>,
    login: Login,
    on: FoundHost,
): Promise<ClusterFileInput["endpoint"]> {
    const apiPort = on.entry.layout?.apiPort ?? layoutOf({}).apiPort;
    const withPort = (port: number) => (port === layoutOf({}).apiPort ? {} : { port });
    for (const [text, defaultPort] of [
        [controlPlaneEndpoint, apiPort],
        [server, 443],
    ] as const) {
        const [, host, port = defaultPort] = /^(?:https:\/\/)?(\w[\w.-]*)(?::(\d+))?(?:\/|$)/.exec(text ?? "") ?? [];
        const [address] = host === undefined ? [] : await resolveOn(login, on, host);
        if (host === undefined || address === undefined || address.startsWith("127.")) continue;
        return { address, ...(isIP(host) === 0 && { name: host }), ...withPort(Number(port)) };
    }
    return { address: on.entry.address, ...withPort(apiPort) };
}

/**
 * Queries each host for its etcd member, as every run will.
 * @throws RefusedError unless hosts and members match one to one
 */
async function readMembers(remote: Remote, inventory: ClusterInventory) {
    const etcd = openClusterEtcd(remote, inventory);
    const results = await Promise.all(
        inventoryMembers(inventory).map(async (host) => {
            try {
                const [status, list] = await Promise.all([etcd.status(host), etcd.members(host, { consistent: true })]);
                return { host: host.name, status, list };
            } catch (error) {
                return `etcd cannot be read: ${errorLine(error)}`;
            }
        }),
    );
    refuseAny(
        results.filter((result) => typeof result === "string"),
        "quorate needs etcdctl and a client certificate on the host of each member, and etcd needs quorum; to repair etcd first, run `quorate discover --control-plane HOST`",
    );
    const read = results.filter((result) => typeof result !== "string");
    const list = read[0]?.list ?? [];
    const hostOf = (id: string) => read.find(({ status }) => status.id === id)?.host;
    refuseAny(
        list
            .filter(({ id }) => hostOf(id) === undefined)
            .map(
                ({ id, peerUrls }) =>
                    `etcd member ${id} at ${peerUrls.join()} is on none of the hosts that SSH reaches`,
            ),
        "run `etcdctl endpoint health --cluster`, and keep every healthy member: pass --ssh-address ADDRESS=DESTINATION for its host; " +
            "remove a member only if it is permanently lost",
    );
    const members = new Map(
        list.map(({ id, name, clientUrls, peerUrls }) => [
            hostOf(id),
            { name, clientUrl: clientUrls[0], peerUrl: peerUrls[0] },
        ]),
    );
    return { members, version: read[0]?.status.version ?? "" };
}

function encryptionWarning({ entry, found }: FoundHost): string[] {
    const path = entry.layout?.encryptionFile;
    if (path === undefined || found["api.encryption-on-host"] !== undefined) return [];
    return [
        `${entry.name} has no ${path}, which its API server reads; set layout.encryptionFile to the path on the host, or snapshots are refused`,
    ];
}
