import pLimit from "p-limit";
import { type ClusterInventory, inventoryNodes } from "../../../model/inventory";
import { errorLine } from "../../base/errors";
import { CLUSTER_STEPS, type Comparison, type Drift, type DriftControl } from "../../ports/recoveryPorts";
import type { NodeReadings } from "../../ports/nodes";

const PARALLEL = 20;

/** Compares these hosts with their baselines. Never throws. */
export async function compareHosts(hosts: readonly string[], control: DriftControl): Promise<Comparison> {
    const all = await pLimit(PARALLEL).map(hosts, (name) => control.compare(name));
    return { drift: all.flatMap(({ drift }) => drift), unknown: all.flatMap(({ unknown }) => unknown) };
}

/**
 * Compares the hosts, and the cluster's list of nodes, with the stack. Changes nothing, and never throws.
 * @param named only these hosts, without the add-ons, labels and taints; empty means everything
 */
export async function gatherDrift(
    inventory: ClusterInventory,
    ports: { readonly drift: DriftControl; readonly nodes: Pick<NodeReadings, "list"> },
    named: readonly string[] = [],
): Promise<Comparison> {
    const isSelected = (name: string) => named.length === 0 || named.includes(name);
    const [nodes, hosts] = await Promise.all([
        ports.nodes.list({ withRequests: false }).then(
            (live) => ({ drift: nodeDrift(inventory, live).filter(({ host }) => isSelected(host)), unknown: [] }),
            (error: unknown) => ({ drift: [], unknown: [`the list of nodes: ${errorLine(error)}`] }),
        ),
        compareHosts(inventory.hosts.map(({ name }) => name).filter(isSelected), ports.drift),
    ]);
    // Applying the labels of a missing node would create a Node without a kubelet.
    const missing = nodes.drift.filter(({ summary }) => summary === MISSING);
    const ofHosts = hosts.drift
        .filter(({ step }) => named.length === 0 || !CLUSTER_STEPS.includes(step ?? ""))
        .filter(({ name }) => !missing.some((node) => [node.name, `Node ${node.name}`].includes(name)))
        .map((drift) => (missing.length > 0 && drift.step === "nodes" ? { ...drift, step: null } : drift));
    return { drift: [...ofHosts, ...nodes.drift], unknown: [...hosts.unknown, ...nodes.unknown] };
}

const MISSING = "is not registered; run `systemctl restart kubelet` on the host, then `quorate reconcile`";

function nodeDrift(inventory: ClusterInventory, nodes: readonly { readonly name: string }[]): Drift[] {
    const [declared, live] = [inventoryNodes(inventory), nodes].map((all) =>
        all.map(({ name }) => name).filter((name) => !inventory.outOfService?.includes(name)),
    );
    const only = (names: readonly string[] = [], others: readonly string[] = [], summary: string) =>
        names
            .filter((name) => !others.includes(name))
            .map((name): Drift => ({ host: name, kind: "node", name, summary, changes: [], step: null }));
    const undeclared =
        "is not in the stack; add its host to the configuration, or remove it with `kubectl delete node`";
    return [...only(declared, live, MISSING), ...only(live, declared, undeclared)];
}
