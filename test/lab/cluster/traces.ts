import assert from "node:assert/strict";
import { labNetwork } from "../../../lab/topology";
import type { ClusterLab } from "../clusterLab";
import { healthyStatus } from "./healthy";

export const HOSTS = ["lb1", "lb2", "cp1", "cp2", "cp3", "w1", "w2", "w3"];
const NODES = HOSTS.slice(2);
const BALANCERS = ["lb1", "lb2"];

/** Each host's boot ID, by host name. */
export async function bootIds(lab: ClusterLab, hosts = HOSTS): Promise<ReadonlyMap<string, string>> {
    const read = async (host: string) => [host, await lab.on(host, "cat /proc/sys/kernel/random/boot_id")] as const;
    return new Map(await Promise.all(hosts.map(read)));
}

export interface CapturedState {
    readonly boots: ReadonlyMap<string, string>;
    readonly nodes: readonly { readonly node: string; readonly cordoned: boolean; readonly marks: readonly string[] }[];
    /** For each load balancer that was queried. */
    readonly servers: readonly string[];
}

/**
 * The current state of everything that a run changes on hosts, nodes and load balancers, for comparison before and
 * after.
 */
export async function captureState(lab: ClusterLab, hosts = HOSTS): Promise<CapturedState> {
    const [boots, nodes, servers] = await Promise.all([
        bootIds(lab, hosts),
        nodeMarks(lab),
        Promise.all(BALANCERS.filter((name) => hosts.includes(name)).map((name) => serverStates(lab, name))),
    ]);
    return { boots, nodes, servers };
}

/** The holder of the cluster lock; empty if it is free. */
export async function lockHolder(lab: ClusterLab): Promise<string> {
    const lease = ["-n", "kube-system", "get", "lease", "quorate-maintenance", "--ignore-not-found"];
    const { status, stdout, stderr } = await lab.kubectl(...lease, "-o", "jsonpath={.spec.holderIdentity}");
    assert.equal(status, 0, stderr);
    return stdout;
}

/** Asserts that a finished run has left nothing behind: the state is as before, and the lock is free. */
export async function assertUnchanged(lab: ClusterLab, before: CapturedState): Promise<void> {
    assert.deepEqual(await captureState(lab), before);
    assert.equal(await lockHolder(lab), "");
}

/**
 * Asserts that the cluster is healthy, with no cordon or taint of quorate, no drained server, and no forwarding rule.
 */
export async function assertNoLeftovers(lab: ClusterLab): Promise<void> {
    const format = "jsonpath={range .items[*]}{.metadata.name}:{.spec.unschedulable}:{.spec.taints[*].key} {end}";
    const nodes = await lab.kubectl("get", "nodes", "-o", format);
    for (const node of nodes.stdout.trim().split(" ")) {
        assert.match(node, /^(cp\d::node-role.kubernetes.io\/control-plane|w\d::)$/, nodes.stdout);
    }
    assert.equal(nodes.stdout.trim().split(" ").length, NODES.length);
    for (const balancer of BALANCERS) {
        assert.equal(
            await lab.on(balancer, "nft list tables | grep quorate | grep -vxE 'table inet quorate(-ports)?' || true"),
            "",
        );
        assert.equal(await lab.on(balancer, `ip -o addr show lo | grep ${labNetwork.virtualAddress} || true`), "");
    }
    assert.doesNotMatch(await healthyStatus(lab), /maint|drain/);
}

/**
 * When the node controller last marked each node NotReady because its Lease was not renewed, for comparison before and
 * after.
 */
export async function nodeTimeouts(lab: ClusterLab): Promise<readonly string[]> {
    const selector = "--field-selector=involvedObject.kind=Node,reason=NodeNotReady,source=node-controller";
    const format = 'jsonpath={range .items[*]}{.involvedObject.name} {.lastTimestamp}{"\\n"}{end}';
    const { status, stdout, stderr } = await lab.kubectl("get", "events", "-A", selector, "-o", format);
    assert.equal(status, 0, stderr);
    return stdout.split("\n").filter((line) => line !== "");
}

/** Asserts that no other node has become NotReady since `before` was read. */
export async function assertStayedReady(
    lab: ClusterLab,
    before: readonly string[],
    except: readonly string[] = [],
): Promise<void> {
    const added = (await nodeTimeouts(lab)).filter((line) => !before.includes(line));
    assert.deepEqual(
        added.filter((line) => !except.includes(line.split(" ")[0])),
        [],
        "nodes became NotReady",
    );
}

interface NodeList {
    readonly items: readonly {
        readonly metadata: { readonly name: string; readonly annotations?: Readonly<Record<string, string>> };
        readonly spec: { readonly unschedulable?: boolean; readonly taints?: readonly { readonly key: string }[] };
    }[];
}

/**
 * The nodes' cordons, and quorate's annotations and taints. Taints that Kubernetes adds to a NotReady node are ignored.
 */
async function nodeMarks(lab: ClusterLab) {
    const { status, stdout, stderr } = await lab.kubectl("get", "nodes", "-o", "json");
    assert.equal(status, 0, stderr);
    return (JSON.parse(stdout) as NodeList).items.map(({ metadata, spec }) => ({
        node: metadata.name,
        cordoned: spec.unschedulable === true,
        marks: [...Object.keys(metadata.annotations ?? {}), ...(spec.taints ?? []).map(({ key }) => key)].filter(
            (key) => key.startsWith("quorate.dev/"),
        ),
    }));
}

/** `backend server state` for every server, with the administrative state: 0 is ready. */
function serverStates(lab: ClusterLab, balancer: string): Promise<string> {
    return lab.on(balancer, `${SHOW_STATE} | awk '$4 ~ /^(cp|w)[0-9]/ { print $2, $4, $7 }'`);
}

/** Fields 2, 4, 6 and 7 are a server's backend, name, operational state and administrative state. */
export const SHOW_STATE = "echo 'show servers state' | socat - UNIX-CONNECT:/run/haproxy/admin.sock";

/** Asserts that `quorate diff` compares everything and finds no drift. */
export async function assertNoDrift(lab: ClusterLab): Promise<void> {
    const { status, stdout, stderr } = await lab.quorate("diff");
    assert.deepEqual({ status, stdout }, { status: 0, stdout: "No drift found.\n" }, stdout + stderr);
}
