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

/**
 * Controls an external load balancer through the user's hook. Calls run one at a time, and each change is read back.
 * The hook has no `maint` state, so such a server is drained instead.
 */
export function openHook(
    hook: InventoryBalancerHook,
    { clock = systemClock, call = callHook(hook) }: { readonly clock?: Clock; readonly call?: CallHook } = {},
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
        /** @returns the number of connections that are left at the timeout */
        endApiConnections(host) {
            const servers = of({ purpose: "api", host });
            const observe = async () => (await states(servers)).reduce((sum, { sessions }) => sum + sessions, 0);
            return untilOrLast({ deadline: API_CONNECTIONS, clock, observe, satisfied: (count) => count === 0 });
        },
    };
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
        const lines = servers.map(({ backend, name, address, port }) => `${backend} ${name} ${address} ${port}\n`);
        const request = { input: lines.join(""), timeout: limits[verb] };
        const result = await runProgram(program, [CONTRACT_VERSION, verb], request).catch((error: unknown) => {
            throw fail(errorLine(error));
        });
        if (result.code === 0) return result.stdout;
        const lastWords = result.stderr.trim().split("\n").at(-1);
        throw fail(`exited with ${result.exit}${lastWords ? ` (${lastWords})` : ""}; expected 0`);
    };
}

/** A server as it is passed to the hook. */
export type Server = Pick<BalancerServer, "backend" | "name" | "address" | "port">;

const LINE = /^(\S+) (\S+) (ready|drain) (up|down) (\d{1,9})$/;

/** All servers of the balancer, in the order of the inventory. */
export function serversOf({ backends }: Pick<InventoryBalancerHook, "backends">): Server[] {
    return backends.flatMap(({ name: backend, servers }) => servers.map((server) => ({ backend, ...server })));
}

/**
 * Parses the output of the hook's `state` command: one line for each requested server.
 * @throws Error for any other line, or if a server is missing
 */
export function parseStates(output: string, requested: readonly Server[]): BalancerServer[] {
    const lines = output.split("\n").filter((line) => line.trim() !== "");
    const reported = new Map(lines.map((line) => parseLine(line)));
    return requested.map((server) => {
        const state = reported.get(label(server));
        if (state === undefined)
            throw new Error(`the balancer hook printed no line for ${label(server)}; expected its state`);
        return { ...server, ...state };
    });
}

/** A server's name in HAProxy's form, `backend/server`. */
function label({ backend, name }: Pick<Server, "backend" | "name">): string {
    return `${backend}/${name}`;
}

type State = Omit<BalancerServer, keyof Server>;

function parseLine(line: string): readonly [string, State] {
    const [, backend = "", name = "", administrative, operational, sessions] = LINE.exec(line.trim()) ?? [];
    if (sessions === undefined)
        throw new Error(
            `the balancer hook printed ${JSON.stringify(line.slice(0, 200))}; expected FRONTEND HOST ` +
                "ready|drain up|down CONNECTIONS",
        );
    const state = {
        administrative: administrative === "ready" ? "ready" : "drain",
        operational: operational === "up" ? "up" : "down",
        sessions: Number(sessions),
        lastCheck: "",
    } as const;
    return [label({ backend, name }), state];
}
