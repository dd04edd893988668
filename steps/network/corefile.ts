import { createHash } from "node:crypto";
import type { ClusterConfig } from "../../model/clusterConfig";

const indented = (lines: readonly string[]): string[] => lines.map((line) => `    ${line}`);
const block = (head: string, lines: readonly string[]): string[] => [`${head} {`, ...indented(lines), "}"];
const forward = (zone: string, servers: readonly string[]): string[] =>
    block(`forward ${zone} ${servers.join(" ")}`, ["max_concurrent 1000"]);

/** One server block, so that static hosts and the reverse records of Services also apply within a forwarded zone. */
export function corefile({ dns, network }: ClusterConfig): string {
    // The first zone that matches is used, so a subdomain comes before its parent.
    const zones = (dns?.forwardZones ?? []).toSorted((a, b) => b.zone.length - a.zone.length);
    const hosts = (dns?.hosts ?? []).map(({ ip, hostnames }) => `${ip} ${hostnames.join(" ")}`);
    const lines = block(".:53", [
        "errors",
        ...block("health", ["lameduck 5s"]),
        "ready",
        // Without a file, the plugin would also serve its pod's /etc/hosts.
        ...(hosts.length > 0 ? block("hosts /dev/null", [...hosts, "fallthrough"]) : []),
        ...block(`kubernetes ${network.domain} in-addr.arpa ip6.arpa`, [
            "pods insecure",
            "fallthrough in-addr.arpa ip6.arpa",
            "ttl 30",
        ]),
        "prometheus :9153",
        ...zones.flatMap(({ zone, nameservers }) => forward(zone, nameservers)),
        ...forward(".", ["/etc/resolv.conf"]),
        "cache 30",
        "loop",
        "reload",
        "loadbalance",
    ]);
    return `${lines.join("\n")}\n`;
}

/**
 * The hash that CoreDNS logs once it has loaded a text from {@link corefile}. It covers the parsed tokens, grouped by plugin, as Go
 * writes them in JSON (plugin/reload/reload.go).
 */
export function loadedHash(text: string): string {
    const [head = "", ...lines] = text.trimEnd().split("\n").slice(0, -1);
    const tokens: Record<string, object[]> = {};
    let plugin = "";
    lines.forEach((line, index) => {
        plugin = /^ {4}(\w+)/.exec(line)?.[1] ?? plugin;
        for (const word of line.trim().split(" "))
            (tokens[plugin] ??= []).push({ File: "", Line: index + 2, Text: word });
    });
    const sorted = Object.entries(tokens).sort(([a], [b]) => (a < b ? -1 : 1));
    const parsed = [{ Keys: head.split(" ").slice(0, -1), Tokens: Object.fromEntries(sorted) }];
    return createHash("sha512").update(JSON.stringify(parsed)).digest("hex");
}
