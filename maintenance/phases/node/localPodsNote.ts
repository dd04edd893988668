import { isNode } from "../../../model/hosts";
import type { NodeLocalPods } from "../../ports/nodes";
import { BOOT_ID_NOTE } from "../host/rebootHost";
import type { HostScope } from "../hostScope";

/** The journal note with the node's DaemonSet and static pods before its reboot. */
export const LOCAL_PODS_NOTE = "own-work";

/**
 * The node's DaemonSet and static pods, to record. Undefined for a host that is not a node, or that may already be
 * rebooting.
 */
export async function localPodsToNote({ host, ports, notes }: HostScope): Promise<NodeLocalPods | undefined> {
    const isLate = notes.read(BOOT_ID_NOTE) !== undefined && notes.read(LOCAL_PODS_NOTE) !== undefined;
    return !isNode(host) || isLate ? undefined : ports.nodes.nodeLocalPods(host.name);
}

/** Records them in the journal, for the verification after the reboot. */
export function noteLocalPods({ notes }: HostScope, work: NodeLocalPods): Promise<void> {
    return notes.write(LOCAL_PODS_NOTE, JSON.stringify(work));
}

/** The last recorded DaemonSet and static pods; undefined if none were recorded. */
export function notedLocalPods({ notes }: HostScope): NodeLocalPods | undefined {
    const noted = notes.read(LOCAL_PODS_NOTE);
    return noted === undefined ? undefined : (JSON.parse(noted) as NodeLocalPods);
}
