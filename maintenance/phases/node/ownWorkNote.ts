import { isNode } from "../../../model/hosts";
import type { OwnWork } from "../../cluster/nodes";
import { BOOT_ID_NOTE } from "../host/rebootHost";
import type { HostScope } from "../hostScope";

/** The journal note with what ran on the node before its boot. */
export const OWN_WORK_NOTE = "own-work";

/** What runs on the host's node by itself, to be noted; undefined when a look would come too late, as the host may be rebooting. */
export async function ownWorkToNote({ host, ports, notes }: HostScope): Promise<OwnWork | undefined> {
    const isLate = notes.read(BOOT_ID_NOTE) !== undefined && notes.read(OWN_WORK_NOTE) !== undefined;
    return !isNode(host) || isLate ? undefined : ports.nodes.ownWork(host.name);
}

/** Notes it for the time after the boot. */
export function noteOwnWork({ notes }: HostScope, work: OwnWork): Promise<void> {
    return notes.write(OWN_WORK_NOTE, JSON.stringify(work));
}

/** What was noted last; undefined when nothing was. */
export function notedOwnWork({ notes }: HostScope): OwnWork | undefined {
    const noted = notes.read(OWN_WORK_NOTE);
    return noted === undefined ? undefined : (JSON.parse(noted) as OwnWork);
}
