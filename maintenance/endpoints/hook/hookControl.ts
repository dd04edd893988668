import pLimit from "p-limit";
import { Duration } from "../../../model/duration";
import type { InventoryBalancerHook } from "../../../model/inventory";
import { OWN_BALANCER, type BalancerControl, type ServerView } from "../../cluster/balancers";
import { systemClock, type Clock } from "../../base/clock";
import { errorLine } from "../../base/errorLine";
import { lookFirst } from "../../base/fence";
import { untilOrLast } from "../../base/until";
import { serverViews } from "../haproxy/serverViews";
import { label, parseStates, serversOf, type Server } from "./hookOutput";
import { callHook, type CallHook } from "./hookProgram";

/** For API connections to end by themselves; watches do not, and end with their API server. */
const API_CONNECTIONS = Duration.seconds(15);

/** What the hook needs beside the inventory. */
export interface HookControlOptions {
    readonly clock?: Clock;
    readonly call?: CallHook;
}

/**
 * The balancer of the user's own, through the hook that speaks for it. One call after the other; each change is read back. A server
 * that others have in maint is drained here: the hook knows no difference.
 */
export function openHookControl(
    hook: InventoryBalancerHook,
    { clock = systemClock, call = callHook(hook) }: HookControlOptions = {},
): BalancerControl {
    const limit = pLimit(1);
    const of = (purpose: ServerView["purpose"], host: string): Server[] => {
        const backends = hook.backends.filter((backend) => backend.purpose === purpose);
        return serversOf({ backends }).filter(({ name }) => name === host);
    };
    const states = async (servers: readonly Server[]): Promise<ServerView[]> => {
        if (servers.length === 0) return [];
        const output = await limit(() => call("state", servers));
        return serverViews(parseStates(output, servers), { host: OWN_BALANCER, backends: hook.backends });
    };
    const set = async (servers: readonly Server[], state: "ready" | "drain"): Promise<void> => {
        if (servers.length === 0) return;
        await limit(async () => {
            await lookFirst();
            await call(state, servers);
        });
        const others = (await states(servers)).filter(({ administrative }) => administrative !== state);
        if (others.length > 0) throw new Error(notTaken(hook, others, state));
    };
    return {
        async observe() {
            try {
                return [{ balancer: OWN_BALANCER, unreachable: "", servers: await states(serversOf(hook)) }];
            } catch (error) {
                return [{ balancer: OWN_BALANCER, unreachable: errorLine(error), servers: [] }];
            }
        },
        ingressServers: (host) => states(of("ingress", host)),
        setIngress: (host, state) => set(of("ingress", host), state === "ready" ? "ready" : "drain"),
        setApi: (host, state) => set(of("api", host), state),
        endApiConnections: (host) => awaitEnd(() => states(of("api", host)), clock),
    };
}

/** @returns how many connections are left when the time is over */
function awaitEnd(look: () => Promise<ServerView[]>, clock: Clock): Promise<number> {
    return untilOrLast({
        deadline: API_CONNECTIONS,
        clock,
        observe: async () => (await look()).reduce((sum, { sessions }) => sum + sessions, 0),
        satisfied: (count) => count === 0,
    });
}

function notTaken({ program }: InventoryBalancerHook, others: readonly ServerView[], state: string): string {
    const found = others.map((server) => `${label({ ...server, name: server.host })} ${server.administrative}`);
    return (
        `the balancer hook reports ${found.join(", ")} after it was called with ${state}; expected ${state}; ` +
        `check ${program}, and whether anything else configures the load balancer`
    );
}
