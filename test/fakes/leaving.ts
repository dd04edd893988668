import { prepareDeparture } from "../../maintenance/actions/leave/prepareDeparture";
import { allPhases, type Sequence } from "../../maintenance/engine/action";
import type { Successor } from "../../model/leaveRequest";
import { LeaveCluster } from "./leaveCluster";

/**
 * Plans a host's removal, from a current request or from one of an earlier version, which named no cluster.
 * @returns the phases of the removal; none if there is nothing left to do
 */
export async function planRemoval(
    cluster: LeaveCluster,
    name: string,
    change: {
        readonly gone?: boolean;
        readonly outOfService?: boolean;
        readonly successor?: Successor;
        readonly old?: boolean;
        readonly controlPlanes?: readonly string[];
    } = {},
): Promise<string[]> {
    const request = {
        purpose: "leave" as const,
        ...(!change.old && { cluster: cluster.identity }),
        host: cluster.host(name),
        controlPlanes: (change.controlPlanes ?? ["cp1", "cp2", "cp3"]).map((one) => cluster.host(one)),
        gone: change.gone ?? false,
        outOfService: change.outOfService,
        successor: change.successor,
    };
    const departure = await prepareDeparture(request, cluster.looks, cluster);
    const sequences: readonly Sequence[] = Object.values((await departure?.action())?.sequences ?? {});
    return sequences.flatMap(allPhases).map((phase) => phase.name);
}
