import { isNode } from "../../../model/hosts";
import type { InventoryHost } from "../../../model/inventory";
import type { Action, Sequence, Steps } from "../../engine/action";
import { withFenceAndMirror } from "../../rolling/rolling";
import { handOverAddress } from "../../phases/address/handOverAddress";
import { stopApiServer } from "../../phases/apiServer/stopApiServer";
import { forgetBalancer } from "../../phases/departure/forgetBalancer";
import { gateMembership } from "../../phases/departure/gateMembership";
import { gatePods } from "../../phases/departure/gatePods";
import { moveLeasesAway } from "../../phases/departure/moveLeasesAway";
import { removeMember } from "../../phases/departure/removeMember";
import { deleteNode, reset, stopKubelet } from "../../phases/departure/takeDown";
import { moveLeaderAway } from "../../phases/etcd/moveLeaderAway";
import { cordonForDrain } from "../../phases/node/cordon";
import { evictRest } from "../../phases/pods/evictRest";
import { evictStorage } from "../../phases/pods/evictStorage";
import { surge } from "../../phases/pods/surge";
import { volumesDetached } from "../../phases/pods/volumesDetached";
import { withdrawRemovedApi } from "../../phases/traffic/withdrawApi";
import { withdrawIngress } from "../../phases/traffic/withdrawIngress";

/** What is still there of a host that leaves. */
export interface Remains {
    readonly role: InventoryHost["role"];
    /** It answers and is this cluster's. Only then anything is done on it. */
    readonly onHost: boolean;
    readonly node: boolean;
    /** Its kubelet reports: otherwise no pod there would ever end, and the cluster replaces them when the node is gone. */
    readonly nodeReady: boolean;
    readonly member: boolean;
    /** It is one of the load balancers, by itself or beside other things. */
    readonly balances: boolean;
    /** The load balancers still have it in their backends: it is removed before they are reconfigured. */
    readonly inRotation?: boolean;
}

/**
 * `quorate leave`: a host quits a cluster that stays. A dead one goes without what only a living one can do; one whose departure broke
 * off goes on with what is left of it. So the action is made for each departure, and a run of it is never resumed: `pulumi up` begins
 * it anew.
 * @returns undefined when nothing is left to take out
 */
export function departureOf(remains: Remains): Action | undefined {
    const sequence = sequenceOf(remains);
    return sequence && { ...LEAVE, sequences: { [remains.role]: sequence } };
}

/** A host removal with nothing left to do. */
export const LEAVE: Action = {
    name: "leave",
    noun: "removal",
    command: "pulumi up",
    resumeCommand: "pulumi up",
    sequences: {},
    equip: withFenceAndMirror,
    summary: (outcome) =>
        outcome.kind === "finished"
            ? "the host has left the cluster"
            : `${outcome.why}; ${outcome.left.join(", ")} is still in the cluster, as it was`,
};

const emptied: Steps = [[cordonForDrain], [surge], [evictStorage], [evictRest], [volumesDetached]];

function sequenceOf(remains: Remains): Sequence | undefined {
    const [change, ...back] = takenDown(remains);
    return change && { away: away(remains), change, back: back.map((phase) => [phase]) };
}

/** The API server ends while its member of etcd is still one: no request is cut (TRAPS 27, 66). */
function away({ role, onHost, nodeReady, member, balances, inRotation = false }: Remains): Steps {
    if (role === "load-balancer") return [[handOverAddress]];
    return [
        ...(member ? [[gateMembership("gate")]] : []),
        ...(onHost && nodeReady ? [[gatePods]] : []),
        ...(onHost && balances ? [[handOverAddress]] : []),
        ...(onHost && inRotation ? [[withdrawIngress]] : []),
        ...(onHost && nodeReady ? emptied : []),
        ...(member ? [[moveLeaderAway]] : []),
        ...(onHost && role === "control-plane"
            ? [[withdrawRemovedApi(inRotation)], [stopApiServer({ withIngress: false })]]
            : []),
        ...(member ? [[gateMembership("gate-again")]] : []),
    ];
}

/** Leases not earlier than kubelet: one may have to run out, also of a host that is cut off from us only. */
function takenDown({ role, onHost, node, member, balances }: Remains): Steps[number] {
    if (role === "load-balancer") return onHost ? [reset, forgetBalancer] : [];
    const isLeft = onHost || node || member;
    return [
        ...(member ? [removeMember] : []),
        ...(onHost && isNode({ role }) ? [stopKubelet] : []),
        ...(isLeft && role === "control-plane" ? [moveLeasesAway] : []),
        ...(node ? [deleteNode] : []),
        ...(onHost ? [reset, ...(balances ? [forgetBalancer] : [])] : []),
    ];
}
