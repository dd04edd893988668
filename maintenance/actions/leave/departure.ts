import { isNode } from "../../../model/hosts";
import type { InventoryHost } from "../../../model/inventory";
import { RemoteError } from "../../adapters/ssh/remote";
import { errorLine } from "../../base/errors";
import type { Phase } from "../../base/phase";
import type { RunReporter } from "../../base/runReporter";
import type { Action, Sequence, Steps } from "../../engine/action";
import type { HostScope } from "../../phases/hostScope";
import { guardedPorts } from "../../rolling/guardedPorts";
import { withoutJournal } from "../../rolling/withoutJournal";
import { handOverAddress } from "../../phases/address/moveAddresses";
import { stopApiServer } from "../../phases/apiServer/stopApiServer";
import { deleteNode, forgetBalancer, removeMember, reset, stopKubelet } from "../../phases/departure/takeDown";
import { gateLosses, gateMembership } from "../../phases/departure/gates";
import { gatePods } from "../../phases/departure/gatePods";
import { moveLeasesAway } from "../../phases/departure/moveLeasesAway";
import { moveLeaderAway } from "../../phases/etcd/moveLeaderAway";
import { cordonForDrain } from "../../phases/node/cordon";
import { evictRest, evictStorage, volumesDetached } from "../../phases/pods/drainPhases";
import { surge } from "../../phases/pods/surge";
import { withdrawRemovedApi } from "../../phases/traffic/withdrawApi";
import { withdrawIngress } from "../../phases/traffic/withdrawIngress";

/** What still exists of a host that is being removed. */
export interface Remains {
    readonly role: InventoryHost["role"];
    /** Whether the host is reachable and belongs to this cluster. Otherwise nothing is run on it. */
    readonly onHost: boolean;
    readonly node: boolean;
    /**
     * Whether its node is Ready. Otherwise evicted pods would never terminate; they are replaced once the node is
     * deleted.
     */
    readonly nodeReady: boolean;
    readonly member: boolean;
    /** Whether it runs a load balancer, on a dedicated host or not. */
    readonly balances: boolean;
    /** The load balancers still have it in their backends: it is removed before they are reconfigured. */
    readonly inRotation?: boolean;
}

/**
 * Builds the action of `quorate leave`, which removes one host from a running cluster. Its phases depend on what
 * remains of the host: a dead host skips those that need SSH, and an interrupted removal skips those that are done. A
 * run is therefore never resumed; `pulumi up` starts a new one.
 * @returns undefined if nothing is left to remove
 */
export function departureOf(remains: Remains): Action | undefined {
    const sequence = sequenceOf(remains);
    return sequence && { ...LEAVE, sequences: { [remains.role]: sequence } };
}

/** The action that rolls back whatever the removal of this host may have changed before its point of no return. */
export function rollbackOf(remains: Remains): Action {
    return {
        ...LEAVE,
        sequences: withoutJournal(departureOf(remains)?.sequences ?? {}),
        summary: (outcome) => (outcome.kind === "finished" ? "the host stays in the cluster" : outcome.why),
    };
}

/** A host removal with nothing left to do. */
export const LEAVE: Action = {
    name: "leave",
    noun: "removal",
    command: "pulumi up",
    resumeCommand: "pulumi up",
    sequences: {},
    // It publishes no status, which would replace that of a stopped run from which it has borrowed the lock.
    equip: (run, guard) => ({ ...run, ports: guardedPorts(run.ports, guard), reporter: withoutReasons(run.reporter) }),
    summary: (outcome) =>
        outcome.kind === "finished"
            ? "the host has left the cluster"
            : `${outcome.why}; ${outcome.left.join(", ")} is still in the cluster, as it was`,
};

/** A removal has one host, so its last message gives the reason for any refusal or failure. */
function withoutReasons(reporter: RunReporter): RunReporter {
    return {
        ...reporter,
        event: (event) => reporter.event(event.state === "failed" ? { ...event, detail: "" } : event),
        hostEnded: (host, how) => reporter.hostEnded(host, how, ""),
    };
}

const DRAIN_STEPS: Steps = [[cordonForDrain], [surge], [evictStorage], [evictRest], [volumesDetached]];

function sequenceOf(remains: Remains): Sequence | undefined {
    const [first, ...back] = teardownPhases(remains);
    const change = first && remains.onHost ? markingRemoval(first) : first;
    return change && { away: away(remains), change, back: back.map((phase) => [phase]) };
}

/**
 * Records the point of no return on the host, because no journal tells a later `pulumi up` about it. A host that cannot
 * write the record is removed anyway: its disk may be the reason for the removal.
 */
function markingRemoval(phase: Phase<HostScope>): Phase<HostScope> {
    return {
        ...phase,
        async run(scope) {
            await scope.ports.hosts.markRemoval(scope.host.name).catch((error: unknown) => {
                if (!(error instanceof RemoteError) || error.exit === undefined) throw error;
                scope.progress.warn(
                    `if this removal is interrupted, finish it before you add the host again: ${errorLine(error)}`,
                );
            });
            await phase.run(scope);
        },
    };
}

/** The API server stops before its etcd member is removed, so that no request fails (TRAPS 27, 66). */
function away({ role, onHost, node, nodeReady, member, balances, inRotation = false }: Remains): Steps {
    if (role === "load-balancer") return [[handOverAddress]];
    return [
        ...(member ? [[gateMembership("gate")]] : []),
        ...(node ? [[gateLosses(onHost && nodeReady, onHost)]] : []),
        ...(onHost && nodeReady ? [[gatePods]] : []),
        ...(onHost && balances ? [[handOverAddress]] : []),
        ...(onHost && inRotation ? [[withdrawIngress]] : []),
        ...(onHost && nodeReady ? DRAIN_STEPS : []),
        ...(member ? [[moveLeaderAway]] : []),
        ...(onHost && role === "control-plane"
            ? [[withdrawRemovedApi(inRotation)], [stopApiServer({ withIngress: false })]]
            : []),
        ...(member ? [[gateMembership("gate-again")]] : []),
    ];
}

/** Leases move after kubelet has stopped. One may have to expire first, also if only we cannot reach the host. */
function teardownPhases({ role, onHost, node, member, balances }: Remains): Steps[number] {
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
