import type { InventoryBalancerHook } from "../../../../model/inventory";
import type { BalancerServer } from "../../../ports/balancers";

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
export function label({ backend, name }: Pick<Server, "backend" | "name">): string {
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
