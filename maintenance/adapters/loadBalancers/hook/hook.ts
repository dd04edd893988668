import pLimit from "p-limit";
import { Duration } from "../../../../model/duration";
import type { InventoryBalancerHook } from "../../../../model/inventory";
import { systemClock, type Clock } from "../../../base/clock";
import { errorLine } from "../../../base/errors";
import { runProgram } from "../../../base/localProgram";
import { verifyLock } from "../../../base/lockGuard";
import { untilOrLast } from "../../../base/until";
import { OWN_BALANCER, type BalancerServer } from "../../../ports/balancers";
import type { Balancer, Servers } from "../balancer";
import { label, parseStates, serversOf, type Server } from "./hookOutput";

/** How long to wait for API connections to close. Watches stay open until their API server stops. */
const API_CONNECTIONS = Duration.seconds(15);

/** The version of the contract in docs/reference/balancer-hook.md. Raise it when the contract's meaning changes. */
const CONTRACT_VERSION = "1";

/** The hook's commands, and the timeout of each. */
const LIMITS = {
    state: Duration.seconds(10),
    drain: Duration.seconds(60),
    ready: Duration.seconds(60),
} as const;

/** Calls the program for these servers. @returns what it prints @throws Error when it cannot be run, fails or takes too long */
export type CallHook = (verb: keyof typeof LIMITS, servers: readonly Server[]) => Promise<string>;

/** The hook's dependencies, other than the inventory. */
export interface HookControlOptions {
    readonly clock?: Clock;
    readonly call?: CallHook;
}

/**
 * Controls an external load balancer through the user's hook. Calls run one at a time, and each change is read back.
 * The hook has no `maint` state, so such a server is drained instead.
 */
export function openHook(
    hook: InventoryBalancerHook,
    { clock = systemClock, call = callHook(hook) }: HookControlOptions = {},
): Balancer {
    const limit = pLimit(1);
    const of = ({ purpose, host }: Servers): Server[] => {
        const backends = hook.backends.filter((backend) => backend.purpose === purpose);
        return serversOf({ backends }).filter(({ name }) => name === host);
    };
    const states = async (servers: readonly Server[]): Promise<BalancerServer[]> =>
        servers.length === 0 ? [] : parseStates(await limit(() => call("state", servers)), servers);
    const set = async (servers: readonly Server[], state: "ready" | "drain"): Promise<void> => {
        if (servers.length === 0) return;
        await limit(async () => {
            await verifyLock();
            await call(state, servers);
        });
        const others = (await states(servers)).filter(({ administrative }) => administrative !== state);
        if (others.length > 0) throw new Error(notTaken(hook, others, state));
    };
    return {
        declared: { host: OWN_BALANCER, backends: hook.backends },
        servers: (wanted) => states(wanted ? of(wanted) : serversOf(hook)),
        set: (wanted, state) => set(of(wanted), state === "ready" ? "ready" : "drain"),
        endApiConnections: (host) => awaitConnectionsClosed(() => states(of({ purpose: "api", host })), clock),
    };
}

/** @returns the number of connections that are left at the timeout */
function awaitConnectionsClosed(readServers: () => Promise<BalancerServer[]>, clock: Clock): Promise<number> {
    return untilOrLast({
        deadline: API_CONNECTIONS,
        clock,
        observe: async () => (await readServers()).reduce((sum, { sessions }) => sum + sessions, 0),
        satisfied: (count) => count === 0,
    });
}

function notTaken({ program }: InventoryBalancerHook, others: readonly BalancerServer[], state: string): string {
    const found = others.map((server) => `${label(server)} ${server.administrative}`);
    return (
        `the balancer hook reports ${found.join(", ")} after it was called with ${state}; expected ${state}; ` +
        `check ${program}, and whether anything else configures the load balancer`
    );
}

/**
 * Runs the program with the verb as an argument, and the servers on standard input.
 * @param limits for tests
 */
export function callHook({ program }: Pick<InventoryBalancerHook, "program">, limits = LIMITS): CallHook {
    return async (verb, servers) => {
        const fail = (why: string) => new Error(`${program} ${CONTRACT_VERSION} ${verb} ${why}`);
        const request = { input: servers.map(asLine).join(""), timeout: limits[verb] };
        const result = await runProgram(program, [CONTRACT_VERSION, verb], request).catch((error: unknown) => {
            throw fail(errorLine(error));
        });
        if (result.code === 0) return result.stdout;
        throw fail(`exited with ${result.exit}${lastWords(result.stderr)}; expected 0`);
    };
}

function lastWords(stderr: string): string {
    const line = stderr.trim().split("\n").at(-1);
    return line ? ` (${line})` : "";
}

function asLine({ backend, name, address, port }: Server): string {
    return `${backend} ${name} ${address} ${port}\n`;
}
