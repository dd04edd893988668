import { isNode } from "../../../model/hosts";
import type { NodeView } from "../../ports/nodes";
import { queryEach } from "../../base/concurrently";
import type { HostContext } from "../../phases/hostScope";

/** An unattended repair needs this many other hosts to confirm that they get no response either. */
export const WITNESSES = 2;

/** The signs of life of a host. */
export interface Liveness {
    readonly node: NodeView | undefined;
    /** One phrase for each machine to which the host responds, for messages. */
    readonly responses: readonly string[];
    /** The other hosts that have probed it. */
    readonly witnesses: readonly string[];
    /** Undefined unless it responds over SSH. */
    readonly bootId: string | undefined;
    /** It is unreachable, and its node may be Ready only because the grace period has not been waited for. */
    readonly isUnsettled?: true;
}

/** Probes a host from this machine, and from other hosts. @throws if the API cannot be read */
export async function liveness({ host, inventory, ports }: HostContext): Promise<Liveness> {
    // Nodes come first, because a firewall may separate the others from it.
    const ordered = inventory.hosts.toSorted((left, right) => Number(isNode(right)) - Number(isNode(left)));
    const peers = ordered.map(({ name }) => name).filter((name) => name !== host.name);
    const [node, own, { answers }] = await Promise.all([
        isNode(host) ? ports.nodes.node(host.name) : undefined,
        queryEach([host.name], (name) => ports.hosts.bootId(name)),
        // Query two more peers than needed, in case some of them are down too.
        queryEach(peers.slice(0, WITNESSES + 2), (peer) => ports.power.respondsTo(host.name, peer)),
    ]);
    const witnesses = Object.keys(answers).sort();
    const reaching = witnesses.filter((peer) => answers[peer]);
    const responses = [
        ...(host.name in own.answers ? ["it responds over SSH"] : []),
        ...(reaching.length > 0 ? [`it responds to ${reaching.join(", ")}`] : []),
    ];
    return { node, responses, witnesses, bootId: own.answers[host.name] };
}

/** Why the host is certainly not off. */
export function signsOfLife({ node, responses }: Liveness): string[] {
    return [...(node?.ready ? ["its node is Ready"] : []), ...responses];
}

/** Why the host is not dead. A node whose kubelet has failed counts as dead even if it responds, because its pods are stuck. */
export function signsOfHealth({ node, responses }: Liveness): readonly string[] {
    if (node === undefined) return responses;
    return node.ready ? ["its node is Ready"] : [];
}

/** The other hosts in service that this machine cannot reach. */
export async function unreachableOthers({ host, inventory, ports }: HostContext): Promise<string[]> {
    const others = inventory.hosts.map(({ name }) => name).filter((name) => name !== host.name);
    const { failed } = await queryEach(others, (name) => ports.hosts.bootId(name));
    return others.filter((name) => name in failed);
}
