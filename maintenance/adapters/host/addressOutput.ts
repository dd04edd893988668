import { z } from "zod";
import { parseJson } from "../../../model/attempt";

const interfacesSchema = z.array(
    z.object({
        ifname: z.string().default(""),
        addr_info: z.array(z.object({ local: z.string().optional() })).default([]),
    }),
);

/** Addresses of a host. */
export interface HostAddresses {
    /** The addresses that other hosts can reach. */
    readonly reachable: string[];
    /** The addresses on the loopback interface, which receive no new clients. */
    readonly onLoopback: string[];
}

/** Reads `ip -j -4 addr show`. @throws Error when the text is not that */
export function parseAddresses(text: string): HostAddresses {
    const interfaces = parseJson(interfacesSchema, text);
    if (interfaces === undefined)
        throw new Error(`"ip -j addr" printed ${JSON.stringify(text.slice(0, 200))}; expected a list of interfaces`);
    const on = (isLoopback: boolean) =>
        interfaces
            .filter(({ ifname }) => (ifname === "lo") === isLoopback)
            .flatMap(({ addr_info }) => addr_info.flatMap(({ local }) => local ?? []));
    return { reachable: on(false), onLoopback: on(true) };
}
