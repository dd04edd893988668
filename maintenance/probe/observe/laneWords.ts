import { inventoryNodes, type ClusterInventory } from "../../../model/inventory";
import type { BalancerView, ServerView } from "../../ports/balancers";
import type { LaneValue } from "./laneChanges";
import type { NodeState } from "../../ports/laneSources";
import { traitsOf } from "../../adapters/loadBalancers/design";

/** The state of a subject that could not be queried. */
export const NO_ANSWER = "no answer";
/** The state of a subject that is in the inventory, but missing from the response. */
export const ABSENT = "absent";

/** Each server of each backend as each balancer runs it: `up`, `down`, `drain` or `maint`. Pure. */
export function serverValues(inventory: ClusterInventory, views: readonly BalancerView[]): LaneValue[] {
    return inventory.loadBalancers.flatMap((declared) => {
        const { host: balancer, backends } = declared;
        const view = views.find((one) => one.balancer === balancer);
        // This load balancer has no admin socket.
        if (!traitsOf(declared).alwaysListsServers && view?.unreachable === "" && view.servers.length === 0) return [];
        return backends.flatMap(({ name: backend, servers }) =>
            servers.map(({ name: host }) => ({
                subject: `${balancer}/${backend}/${host}`,
                value: view === undefined || view.unreachable !== "" ? NO_ANSWER : inView(view, backend, host),
            })),
        );
    });
}

function inView({ servers }: BalancerView, backend: string, host: string): string {
    const server = servers.find((one) => one.backend === backend && one.host === host);
    return server === undefined ? ABSENT : serverState(server);
}

/** A server in maintenance has no health checks, so the administrative state takes precedence. */
function serverState({ administrative, up }: ServerView): string {
    if (administrative !== "ready") return administrative;
    return up ? "up" : "down";
}

/** Each node of the inventory: `Ready`, `Ready, cordoned`, `NotReady` and so on. Pure. */
export function nodeValues(inventory: ClusterInventory, states: readonly NodeState[]): LaneValue[] {
    return nodeNames(inventory).map((subject) => {
        const state = states.find(({ name }) => name === subject);
        return { subject, value: state === undefined ? ABSENT : nodeState(state) };
    });
}

function nodeState({ condition, cordoned }: NodeState): string {
    return cordoned ? `${condition}, cordoned` : condition;
}

/** The names of the hosts that are Kubernetes nodes. */
export function nodeNames(inventory: ClusterInventory): string[] {
    return inventoryNodes(inventory).map(({ name }) => name);
}
