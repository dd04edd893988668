import { isIP } from "node:net";
import { remediesFor } from "../ports/distributions/distribution";
import { plural } from "../report/availability/words";
import type { Diagnosis } from "./diagnosis";
import type { Examination } from "./examination";

/** A host with a public address is scanned all the time. A scraper or a health check sends more, so it is listed first. */
const MAX_SOURCES = 6;
const MAX_HOSTS = 5;

/** One warning with the sources that the hosts' firewalls have blocked within the last hour; none if there are none. Pure. */
export function blockedSourceWarnings({ inventory, hosts }: Pick<Examination, "inventory" | "hosts">): Diagnosis[] {
    const records = Object.entries(hosts).flatMap(([host, state]) =>
        (typeof state === "string" ? [] : (state.lines["blocked"] ?? [])).flatMap((line) => {
            const [address = "", packets] = line.split(" ");
            return isIP(address) === 0 ? [] : [{ host, address, packets: Number(packets) }];
        }),
    );
    const sources = [...Map.groupBy(records, ({ address }) => address)]
        .map(([address, own]) => ({
            address,
            packets: own.reduce((sum, { packets }) => sum + packets, 0),
            names: own.map(({ host }) => host),
        }))
        .sort((a, b) => b.packets - a.packets);
    if (sources.length === 0) return [];
    const listed = sources.slice(0, MAX_SOURCES);
    const line = `allowFrom: [${listed.map(({ address }) => `"${address}"`).join(", ")}]`;
    return [
        {
            subject: `cluster ${inventory.clusterName}`,
            rule: "firewall-blocked",
            cause: `the firewall has blocked ${plural(sources.length, "source")} within the last hour`,
            evidence: listed.map(({ address, packets, names }) => {
                const where = names.length > MAX_HOSTS ? plural(names.length, "host") : names.join(", ");
                return `${address}: ${plural(packets, "packet")} on ${where}`;
            }),
            next: remediesFor(inventory).editKey(
                `to admit those that you know, add them to \`security\` as \`${line}\``,
            ),
            affects: [],
        },
    ];
}
