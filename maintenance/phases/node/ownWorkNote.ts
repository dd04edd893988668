import { isNode } from "../../../model/hosts";
import type { OwnWork } from "../../cluster/nodes";
import { BOOT_ID_NOTE } from "../host/rebootHost";
import type { HostScope } from "../hostScope";

/** The journal note with the node's DaemonSet and static pods before its reboot. */
export const OWN_WORK_NOTE = "own-work";

/**
 * The node's DaemonSet and static pods, to record. Undefined for a host that is not a node, or that may already be
 * rebooting.
 */
export async function ownWorkToNote({ host, ports, notes }: HostScope): Promise<OwnWork | undefined> {
    const isLate = notes.read(BOOT_ID_NOTE) !== undefined && notes.read(OWN_WORK_NOTE) !== undefined;
    return !isNode(host) || isLate ? undefined : ports.nodes.ownWork(host.name);
}

/** Records them in the journal, for the verification after the reboot. */
export function noteOwnWork({ notes }: HostScope, work: OwnWork): Promise<void> {
    return notes.write(OWN_WORK_NOTE, JSON.stringify(work));
}

/** The last recorded DaemonSet and static pods; undefined if none were recorded. */
export function notedOwnWork({ notes }: HostScope): OwnWork | undefined {
    const noted = notes.read(OWN_WORK_NOTE);
    return noted === undefined ? undefined : (JSON.parse(noted) as OwnWork);
}
