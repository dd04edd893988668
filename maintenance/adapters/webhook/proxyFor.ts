import * as ipaddr from "ipaddr.js";

const THIS_MACHINE = ["localhost", "127.0.0.1", "::1"];

/**
 * The proxy that `https_proxy` or `http_proxy` names for a URL, unless `no_proxy` excludes it. Upper case works too.
 * Node.js would read `no_proxy` differently from curl and kubectl: it matches no networks, and no subdomains of `example.org`.
 * @throws Error for a value that is not a proxy's URL; it is not quoted, because it may hold a password
 */
export function proxyFor(target: URL, environment: NodeJS.ProcessEnv): URL | undefined {
    const read = (name: string) => environment[name] || environment[name.toUpperCase()] || "";
    const variable = target.protocol.replace(":", "_proxy");
    const value = read(variable);
    const direct = [
        ...THIS_MACHINE,
        ...(read("no_proxy")
            .toLowerCase()
            .match(/[^\s,]+/g) ?? []),
    ];
    if (value === "" || direct.some((entry) => matches(entry, target))) return undefined;
    const url = value.includes("://") ? value : `http://${value}`;
    if (!/^(https?|socks\w*):/i.test(url) || !URL.canParse(url))
        throw new Error(`${variable} is not an HTTP, HTTPS or SOCKS URL`);
    // As in curl, a percent sign that starts no escape stands for itself.
    return new URL(url.replace(/%(?![\da-f]{2})/gi, "%25"));
}

/** As in curl and Go: `*`, a network, or an address or domain with an optional port. */
function matches(entry: string, { hostname, port, protocol }: URL): boolean {
    const host = hostname.replace(/[[\]]/g, "");
    const address = ipaddr.isValid(host) ? ipaddr.parse(host) : undefined;
    if (ipaddr.isValidCIDR(entry)) {
        const network = ipaddr.parseCIDR(entry);
        return address?.kind() === network[0].kind() && address.match(network);
    }
    const name = entry.replace(new RegExp(`:${port || (protocol === "https:" ? 443 : 80)}$`), "").replace(/^\*?\./, "");
    return ["*", host, hostname].includes(name) || (!address && host.endsWith(`.${name}`));
}
