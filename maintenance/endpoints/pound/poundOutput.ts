import { z } from "zod";
import type { InventoryPound } from "../../../model/inventory";
import type { BalancerServer } from "../../cluster/balancers";

/** A server as one Pound runs it. */
export interface PoundServer extends BalancerServer {
    /** How `poundctl` addresses it: backends by their place in the configuration, which another configuration may change. */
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

/** The backends of a balancer that Pound has; HAProxy has the others. */
export function backendsOfPound({ backends }: Pick<InventoryPound, "backends">): InventoryPound["backends"] {
    return backends.filter(({ purpose, protocol }) => purpose === "ingress" && protocol === "http");
}

/**
 * Joins what `poundctl -j list` prints with the sockets of `ss -HtinO`, both on lines of their own, and gives servers the names that
 * the inventory has for their addresses. One that it does not know has its address as its name.
 * @throws Error when the first line is not Pound's
 */
export function parsePound(output: string, balancer: Pick<InventoryPound, "backends">): PoundServer[] {
    const [list = "", ...sockets] = output.split("\n");
    const busy = sockets.filter(isBusy).map((line) => line.trim().split(/\s+/)[3] ?? "");
    const { listeners } = readList(list);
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

/** Milliseconds without a byte from the server after which an answer is taken for complete. */
const SILENCE = 1000;

/** Pound keeps a connection to a server for the client's next request; one waits for an answer or gets one, or it is idle. */
function isBusy(line: string): boolean {
    const last = (what: string) => Number(new RegExp(` ${what}:(\\d+)`).exec(line)?.[1] ?? 0);
    return line.trim() !== "" && (last("lastsnd") < last("lastrcv") || last("lastrcv") < SILENCE);
}

function readList(text: string): z.output<typeof schema> {
    try {
        return schema.parse(JSON.parse(text));
    } catch {
        throw new Error(`"poundctl list" printed ${JSON.stringify(text.slice(0, 200))}; expected Pound 4.16's list`);
    }
}
