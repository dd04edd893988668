import { isIP } from "node:net";
import { z } from "zod";
import { type ConfigProblem, problem } from "../configError";
import { isDomain } from "../fields";
import { repeated } from "../repeated";
import type { networkSchema } from "./network";

/** The limit of CoreDNS's forward plugin. */
const MAX_NAMESERVERS = 15;

const dnsNameSchema = z.string().refine((text) => isDomain(text) && isIP(text) === 0, {
    error: ({ input }) =>
        input === "."
            ? "the root zone is forwarded to the nameservers in each node's /etc/resolv.conf; change them there"
            : `${JSON.stringify(input)} is not a DNS name; write lowercase letters, digits, "-" and dots between ` +
              "them, without a wildcard or a trailing dot, for example corp.example",
});

function isNameserver(text: string): boolean {
    const [, address = "", port = "53"] = /^([\d.]+)(?::([1-9]\d*))?$/.exec(text) ?? [];
    return isIP(address) === 4 && Number(port) <= 65535;
}

const nameserverSchema = z.string().refine(isNameserver, {
    error: ({ input }) =>
        `${JSON.stringify(input)} is not an IPv4 address with an optional port; write for example 10.0.0.2 or 10.0.0.2:5353`,
});

const forwardZoneSchema = z.strictObject({
    zone: dnsNameSchema.meta({
        description: "A domain with its subdomains, such as `corp.example` or `10.in-addr.arpa`.",
        later: "yes",
    }),
    nameservers: z
        .array(nameserverSchema)
        .min(1, { error: "is empty; list at least one nameserver" })
        .max(MAX_NAMESERVERS, { error: `has more than the ${MAX_NAMESERVERS} nameservers that CoreDNS accepts` })
        .meta({ description: "IPv4 addresses, each with an optional `:PORT`.", later: "yes" }),
});

const staticHostSchema = z.strictObject({
    ip: z
        .string()
        .refine((text) => isIP(text) !== 0 && !text.includes("%"), {
            error: ({ input }) => `${JSON.stringify(input)} is not an IP address; write for example 10.0.0.9`,
        })
        .meta({ description: "IPv4 or IPv6 address.", later: "yes" }),
    hostnames: z
        .array(dnsNameSchema)
        .min(1, { error: "is empty; list at least one name" })
        .meta({ description: "The names that resolve to this address.", later: "yes" }),
});

/** What can be configured in CoreDNS. No accepted text has a character that means anything in a Corefile. */
export const dnsSchema = z.strictObject({
    replicas: z
        .number()
        .int()
        .min(1)
        .max(1000)
        .optional()
        .meta({ description: "Number of CoreDNS pods; 2 by default.", later: "yes" }),
    forwardZones: z.array(forwardZoneSchema).optional().meta({
        description: "Stub domains: zones that are resolved by their own nameservers.",
        later: "yes",
    }),
    hosts: z.array(staticHostSchema).optional().meta({
        description: "Static records for all pods, in the format of a pod's `hostAliases`.",
        later: "yes",
    }),
});

interface DnsConfig {
    readonly dns?: z.output<typeof dnsSchema> | undefined;
    readonly network: z.output<typeof networkSchema>;
}

/** Duplicate zones, names in the cluster's own domain, and nameservers that would make CoreDNS query itself. */
export function dnsProblems({ dns, network }: DnsConfig): ConfigProblem[] {
    const { forwardZones = [], hosts = [] } = dns ?? {};
    const inClusterDomain = (path: string, name: string) =>
        `.${name}`.endsWith(`.${network.domain}`)
            ? [problem(path, `${name} is in network.domain, which is reserved for Services; use another name`)]
            : [];
    const loop = (path: string, server: string) =>
        /^(127|0)\./.test(server) || server.replace(/:53$/, "") === network.services.addressAt(10)
            ? [problem(path, `${server} is CoreDNS's own pod or Service; write the address of the zone's nameserver`)]
            : [];
    return [
        ...repeated("dns.forwardZones", forwardZones, "zone", "list all its nameservers in one entry"),
        ...forwardZones.flatMap(({ zone, nameservers }, index) => [
            ...inClusterDomain(`dns.forwardZones[${index}].zone`, zone),
            ...nameservers.flatMap((server, at) => loop(`dns.forwardZones[${index}].nameservers[${at}]`, server)),
        ]),
        ...hosts.flatMap(({ hostnames }, index) =>
            hostnames.flatMap((name, at) => inClusterDomain(`dns.hosts[${index}].hostnames[${at}]`, name)),
        ),
    ];
}

/** Warns about a single CoreDNS replica. Its PDB lets a drain evict even the only one. */
export function dnsWarnings({ dns }: DnsConfig): ConfigProblem[] {
    if (dns?.replicas !== 1) return [];
    const message = "with one replica, DNS queries fail while its node is down; write 2 or more";
    return [problem("dns.replicas", message)];
}
