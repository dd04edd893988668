import { z } from "zod";
import type { InventoryPound } from "../../../../model/inventory";
import { parseJson } from "../../../../model/attempt";
import type { BalancerServer } from "../../../ports/balancers";

/** A server as one Pound runs it. */
export interface PoundServer extends BalancerServer {
    /**
     * The server's `poundctl` path. It uses positions in the configuration, so it can change with the configuration.
     */
    readonly path: string;
}

const schema = z.object({
    listeners: z.array(
        z.object({
            name: z.string().nullable(),
            services: z.array(
                z.object({
                    name: z.string().nullable(),
                    backends: z.array(
                        z.object({ address: z.string().optional(), alive: z.boolean(), enabled: z.boolean() }),
                    ),
                }),
            ),
        }),
    ),
});

/** The backends that Pound serves on a load balancer. HAProxy serves the others. */
export function backendsOfPound({ backends }: Pick<InventoryPound, "backends">): InventoryPound["backends"] {
    return backends.filter(({ purpose, protocol }) => purpose === "ingress" && protocol === "http");
}

/**
 * Parses the output of `poundctl -j list` (first line) and `ss -HtinO` (other lines). Servers are named after the
 * inventory's hosts, or after their address if it is unknown.
 * @throws Error if the first line is not Pound's output
 */
export function parsePound(output: string, balancer: Pick<InventoryPound, "backends">): PoundServer[] {
    const [list = "", ...sockets] = output.split("\n");
    const busy = sockets.filter(isBusy).map((line) => line.trim().split(/\s+/)[3] ?? "");
    const listeners = parseJson(schema, list)?.listeners;
    if (listeners === undefined)
        throw new Error(`"poundctl list" printed ${JSON.stringify(list.slice(0, 200))}; expected Pound 4.16's list`);
    return backendsOfPound(balancer).flatMap(({ name: backend, servers }) =>
        listeners
            .flatMap(({ name: listener, services }) => services.map((service) => ({ listener, ...service })))
            .filter(({ listener, name }) => listener === backend && name === backend)
            .flatMap(({ backends }) =>
                backends.map(({ address: at = "", alive, enabled }, index) => {
                    const [address = "", port = ""] = at.split(":");
                    const known = servers.find((server) => `${server.address}:${server.port}` === at);
                    return {
                        backend,
                        name: known?.name ?? at,
                        address,
                        port: Number(port),
                        operational: alive ? ("up" as const) : ("down" as const),
                        administrative: enabled ? ("ready" as const) : ("maint" as const),
                        sessions: busy.filter((peer) => peer === at).length,
                        lastCheck: "",
                        path: `/${backend}/${backend}/${index}`,
                    };
                }),
            ),
    );
}

/** A response counts as complete after this many milliseconds without data from the server. */
const IDLE_MS = 1000;

/** Whether a backend connection is waiting for a response or receiving one. Pound also keeps idle connections. */
function isBusy(line: string): boolean {
    const last = (what: string) => Number(new RegExp(` ${what}:(\\d+)`).exec(line)?.[1] ?? 0);
    return line.trim() !== "" && (last("lastsnd") < last("lastrcv") || last("lastrcv") < IDLE_MS);
}
