import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import type { Clock } from "../../base/clock";
import { errorLine } from "../../base/errors";
import type {
    BalancerControl,
    BalancerServer,
    DeclaredBalancer,
    ServerAdminState,
    ServerView,
} from "../../ports/balancers";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk, type Remote } from "../ssh/remote";
import { serverViews } from "./serverViews";

const SHORT = Duration.seconds(10);

/** The servers of one host in the backends of one purpose. */
export type Servers = Pick<ServerView, "purpose" | "host">;

/** One load balancer whose servers can be drained. See `BalancerControl`. */
export interface Balancer {
    readonly declared: DeclaredBalancer;
    /** Lists at least the wanted servers; by default all. */
    servers(wanted?: Servers): Promise<BalancerServer[]>;
    /**
     * Sets the servers' state, and reads it back.
     * @param inFallback also in the fallback backends, which are used while no server is ready
     */
    set(wanted: Servers, state: ServerAdminState, inFallback?: boolean): Promise<void>;
    endApiConnections(host: string): Promise<number>;
    endIngressConnections?(host: string): Promise<unknown>;
}

/** Whether a server belongs to this host and purpose. */
export function isOneOf({ purpose, host }: Servers, server: ServerView): boolean {
    return server.purpose === purpose && server.host === host;
}

/** Controls load balancers of any kinds concurrently. A failure is thrown after all have finished. */
export function controlAll(balancers: readonly Balancer[]): Omit<BalancerControl, "gaps" | "unserved"> {
    const onAll = async <T>(work: (balancer: Balancer) => Promise<T>): Promise<T[]> => {
        const results = balancers.map(work);
        await Promise.allSettled(results);
        return Promise.all(results);
    };
    const views = async (each: Balancer, wanted?: Servers) => serverViews(await each.servers(wanted), each.declared);
    const set: Balancer["set"] = async (...change) => void (await onAll((each) => each.set(...change)));
    return {
        servers: async (name) => (await balancers.find(({ declared }) => declared.host === name)?.servers()) ?? [],
        observe: () =>
            onAll((each) =>
                views(each).then(
                    (servers) => ({ balancer: each.declared.host, unreachable: undefined, servers }),
                    (error: unknown) => ({ balancer: each.declared.host, unreachable: errorLine(error), servers: [] }),
                ),
            ),
        async ingressServers(host) {
            const wanted = { purpose: "ingress", host } as const;
            return (await onAll((each) => views(each, wanted))).flat().filter((server) => isOneOf(wanted, server));
        },
        setIngress: (host, state) => set({ purpose: "ingress", host }, state),
        setApi: (host, state, options) => set({ purpose: "api", host }, state, options?.isLost || state === "ready"),
        endApiConnections: async (host) =>
            (await onAll((each) => each.endApiConnections(host))).reduce((sum, count) => sum + count, 0),
        endIngressConnections: async (host) => void (await onAll(async (each) => each.endIngressConnections?.(host))),
    };
}

/** The dependencies of the load balancer and VIP adapters. */
export interface EndpointContext {
    readonly remote: Remote;
    readonly inventory: ClusterInventory;
    readonly clock: Clock;
    /** Missing where a command must work without the API. */
    readonly api?: ApiCaller;
    /** Receives conditions that are not errors, but may make requests fail. */
    readonly warn?: (line: string) => void;
}

/** Runs a short script on a host. */
export function runOn(context: EndpointContext, host: string, script: string, what: string, timeout = SHORT) {
    return execOk(context.remote, inventoryHost(context.inventory, host), script, { timeout, what });
}
