import { groupBy } from "../../model/groupBy";
import { fingerprint } from "../../model/hostKey";
import { RefusedError } from "../workflow/refusedError";
import type { NamedHost } from "./answers";
import { acquaintance } from "./knownHosts";

/** How keys are fetched, and what the operator's own SSH client knows already. */
export interface KeySources {
    /** @throws Error saying why there is no key */
    scan(address: string, port: number): Promise<string>;
    /** Text of a file of known hosts. */
    readonly knownHosts: string;
}

/** A host with the key that it shows. */
export interface KeyedHost extends NamedHost {
    readonly hostKey: string;
    /** Whether the operator's SSH client has accepted this key before. */
    readonly known: boolean;
}

const IF_SILENT = "correct wrong addresses, start hosts that are off, and write --ssh-port if SSH has another port";
const IF_CHANGED = "for a host that was installed anew run `ssh-keygen -R ADDRESS`, else find out who has its address";
const IF_SHARED = "on each copy run `rm /etc/ssh/ssh_host_*_key*; ssh-keygen -A` and start sshd again";

/**
 * Fetches the keys of all hosts side by side.
 * @throws RefusedError with every host that shows no key, another one than the operator's SSH client knows, or that of another host
 */
export async function withKeys(
    hosts: readonly NamedHost[],
    port: number,
    { scan, knownHosts }: KeySources,
): Promise<readonly KeyedHost[]> {
    const silent: string[] = [];
    const changed: string[] = [];
    const keyed = await Promise.all(
        hosts.map(async (host) => {
            const { name, address } = host;
            try {
                const hostKey = await scan(address, port);
                const judged = acquaintance(knownHosts, address, port, hostKey);
                if (judged === "changed")
                    changed.push(`${name} (${address}) shows another SSH key than the known hosts have`);
                return { ...host, hostKey, known: judged === "known" };
            } catch (error) {
                silent.push(`${name} (${address}) shows no SSH key at port ${port}: ${(error as Error).message}`);
                return { ...host, hostKey: "", known: false };
            }
        }),
    );
    const causes = [
        { seen: silent, next: IF_SILENT },
        { seen: changed, next: IF_CHANGED },
        { seen: sharedKeys(keyed), next: IF_SHARED },
    ].filter(({ seen }) => seen.length > 0);
    if (causes.length === 0) return keyed;
    const advice = causes.map(({ next }) => next).join("; ");
    throw new RefusedError("init", causes.flatMap(({ seen }) => seen).sort(), advice);
}

/** Hosts with one key are one machine, or copies: whoever has one of them could pass for the others. */
function sharedKeys(hosts: readonly KeyedHost[]): string[] {
    const groups = groupBy(
        hosts.filter(({ hostKey }) => hostKey !== ""),
        ({ hostKey }) => hostKey,
    );
    return [...groups.values()]
        .filter((group) => group.length > 1)
        .map((group) => {
            const names = group.map(({ name, address }) => `${name} (${address})`).join(", ");
            return `${names} show the same SSH key: either these addresses are one machine, which can be one host only, or it was copied with its keys`;
        });
}

const COMPARE = `Compare new ones with what the host says itself, on its console or where you trust the network:
  for key in /etc/ssh/ssh_host_*_key.pub; do ssh-keygen -lf $key; done`;

/** The fingerprints for a person to compare. */
export function keysText(hosts: readonly KeyedHost[]): string {
    const rows = hosts.map(({ name, role, address, hostKey, known }) => {
        const [type = "", key = ""] = hostKey.split(" ");
        return [name, role, address, known ? "known" : "new", type, fingerprint(Buffer.from(key, "base64"))];
    });
    const width = (column: number) => Math.max(...rows.map((row) => row[column]?.length ?? 0));
    const lines = rows.map((row) => row.map((cell, column) => cell.padEnd(width(column))).join("  "));
    return [...lines, "", ...(hosts.every(({ known }) => known) ? [] : [COMPARE, ""])].join("\n");
}
