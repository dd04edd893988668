import { inventoryNodes } from "../../model/inventory";
import { remediesFor } from "../ports/distributions/distribution";
import type { SharedNode, SharedFacts } from "./facts/sharedFacts";
import type { DisruptionFacts } from "../ports/disruptionFacts";
import { problem, staysUp, type Check, type Finding, type PlannedDisruption } from "../base/check";
import { groupedOnce } from "../base/groupedOnce";

const READ_LOG = "read `journalctl -u kubelet` on the host";
const nodesByName = groupedOnce(({ name }: SharedNode) => name);

/**
 * The cluster has every declared node, and each is Ready. A node that goes down need not be Ready once it is cordoned,
 * by the run or by an operator.
 */
export const nodes: Check<SharedFacts> = {
    name: "nodes",
    title: "every declared node is Ready",

    findings: (view) => (typeof view.nodes === "string" ? [unknown(view.nodes)] : nodeFindings(view, view.nodes)),
};

/**
 * The nodes that go down are Ready, even if they are cordoned. Checked before anything is changed, together with {@link
 * nodes}, which reports missing nodes.
 */
export const nodesGoingDown: Check<DisruptionFacts> = {
    name: "going-nodes",
    title: "the nodes that go are Ready, cordoned or not",

    findings(view) {
        const named = nodesByName(view.nodes);
        return view.goingDown.flatMap((host) =>
            (named.get(host) ?? []).flatMap((node) => notReady(node, view.nodes, view.bootIds[host])),
        );
    },
};

/**
 * Reports a host whose boot ID belongs to another node, which means that SSH reaches the wrong machine. Used for
 * changes that tolerate a stale boot ID.
 */
export const misdirectedNodes: Check<SharedFacts> = {
    name: "misdirected-nodes",
    title: "SSH reaches no other node in place of one that goes",

    findings({ nodes: live, goingDown, bootIds }) {
        if (typeof live === "string") return [];
        return goingDown
            .filter((host) => bootIds[host] !== undefined && live.some(({ bootId }) => bootId === bootIds[host]))
            .flatMap((host) => nodesByName(live).get(host) ?? [])
            .flatMap((node) => bootIdMismatch(node, live, bootIds[node.name]));
    },
};

/** The same facts with these nodes marked Ready, for a change that may be what they need to recover. */
export function withReady<Facts extends DisruptionFacts>(facts: Facts, hosts: readonly string[]): Facts {
    const nodes = facts.nodes.map((node) => (hosts.includes(node.name) ? { ...node, ready: true } : node));
    return { ...facts, nodes };
}

function unknown(why: string): Finding {
    return problem({
        subject: "Kubernetes",
        found: `no API server lists the nodes (${why})`,
        expected: "a response through the endpoint or from a control plane",
        next: "bring an API server back, or check that the kubeconfig belongs to this cluster",
    });
}

function nodeFindings(view: SharedFacts & PlannedDisruption, live: readonly SharedNode[]): Finding[] {
    return unfitNodes(view.inventory, live, view.bootIds)
        .filter(({ finding, cordoned }) => staysUp(view, finding.subject) || !cordoned)
        .map(({ finding }) => finding);
}

/**
 * Nodes that are missing or not Ready. That does not depend on which hosts go down, so a plan computes it only once.
 */
const unfitNodes = lastResult(
    (inventory: SharedFacts["inventory"], live: readonly SharedNode[], bootIds: SharedFacts["bootIds"]) =>
        inventoryNodes(inventory).flatMap(({ name }) => {
            const node = nodesByName(live).get(name)?.[0];
            if (node === undefined) return [{ finding: missing(name, inventory), cordoned: false }];
            return notReady(node, live, bootIds[name]).map((finding) => ({ finding, cordoned: node.cordoned }));
        }),
);

function missing(name: string, inventory: SharedFacts["inventory"]): Finding {
    return problem({
        subject: name,
        found: "the cluster has no such node",
        expected: "the node that the inventory declares",
        next: `if its Node was deleted, ${remediesFor(inventory).registerNode}`,
    });
}

/** A host that crashes and is back within 40 s keeps its stale Ready condition until its kubelet reports (TRAPS 42). */
function notReady(node: SharedNode, live: readonly SharedNode[], hostBootId: string | undefined): Finding[] {
    if (node.ready) return bootIdMismatch(node, live, hostBootId);
    const found = `the node is not Ready (${node.notReadyReason})`;
    const next = `run \`quorate doctor node ${node.name}\`, or ${READ_LOG}; \`quorate repair ${node.name}\` reboots it without a drain`;
    return [problem({ subject: node.name, found, expected: "Ready", next })];
}

/** Reports a host whose boot ID differs from its Node's: it has just rebooted, or SSH reaches another machine. */
export function bootIdMismatch(
    { name, bootId = "" }: SharedNode,
    live: readonly SharedNode[],
    hostBootId = bootId,
): Finding[] {
    if (bootId === "" || bootId === hostBootId) return [];
    const reached = live.find((node) => node.bootId === hostBootId);
    const [found, next] = reached
        ? [`SSH reached the node ${reached.name} instead`, `correct the SSH destination of ${name}`]
        : [
              "its kubelet has not reported since the host's boot",
              `${READ_LOG}, and check that SSH reaches the right host`,
          ];
    return [problem({ subject: name, found, expected: "Ready, with the host's boot ID", next })];
}

/**
 * Memoizes the last call of a pure function, by the identity of its arguments. Facts never change, and a plan evaluates
 * the same ones for each of hundreds of hosts.
 */
function lastResult<Args extends readonly unknown[], Result>(
    compute: (...given: Args) => Result,
): (...given: Args) => Result {
    let last: { readonly given: Args; readonly result: Result } | undefined;
    return (...given) => {
        if (last?.given.every((one, index) => one === given[index]) !== true)
            last = { given, result: compute(...given) };
        return last.result;
    };
}
