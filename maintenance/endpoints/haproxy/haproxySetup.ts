import { isIPv4 } from "node:net";
import type { InventoryHandWritten } from "../../../model/inventory";
import { resolveScript } from "../../../steps/discover/discoverScripts";
import { showHaproxyScript } from "../../../steps/handWritten/handWrittenScripts";
import { type Remote, RemoteError, type RemoteHost } from "../../adapters/ssh/remote";
import {
    type ConfigLine,
    type Described,
    describedBy,
    type Supervisor,
    supervisorOf,
} from "../../adapters/host/described";

/** A line of HAProxy's configuration. */
export interface Directive extends ConfigLine {
    readonly words: readonly string[];
}

/** A section of HAProxy's configuration. */
export interface Section {
    readonly kind: string;
    readonly name: string;
    readonly header: ConfigLine;
    readonly own: readonly Directive[];
    /** Those of its `defaults` section, then its own. */
    readonly effective: readonly Directive[];
}

/** A running HAProxy, with its configuration as it is on disk. */
export interface HaproxySetup {
    readonly supervisor: Supervisor;
    /** The process that reloads it; undefined without master-worker mode. */
    readonly master: number | undefined;
    /** Undefined if it has none, or the host has no program to talk to one. */
    readonly adminSocket: string | undefined;
    readonly isSocketConfigured: boolean;
    readonly hasSocketClient: boolean;
    /** Whether /var/lib/haproxy exists where it runs. */
    readonly hasStateDirectory: boolean;
    readonly sections: readonly Section[];
}

const SECTION =
    /^(global|defaults|frontend|backend|listen|userlist|peers|resolvers|mailers|program|ring|cache|http-errors|log-forward)$/;

/** The HAProxy that listens on a port of the host; undefined if none does. */
export async function readHaproxy(remote: Remote, host: RemoteHost, port: number): Promise<HaproxySetup | undefined> {
    return parseHaproxy(await describedBy(remote, host, showHaproxyScript(port), "inspecting HAProxy"));
}

/** The balancer's HAProxy. @throws RemoteError if it is not running */
export async function runningHaproxy(
    remote: Remote,
    host: RemoteHost,
    { frontends, backends }: InventoryHandWritten,
): Promise<HaproxySetup> {
    const isApi = (backend: string) => backends.some(({ name, purpose }) => name === backend && purpose === "api");
    const port = frontends.find(({ backend }) => isApi(backend))?.port;
    if (port === undefined) throw new RemoteError(host.name, "the cluster file has no API backend with a port for it");
    const haproxy = await readHaproxy(remote, host, port);
    if (haproxy === undefined) throw new RemoteError(host.name, `no HAProxy listens on port ${port}`);
    return haproxy;
}

/** See {@link readHaproxy}. Pure. */
export function parseHaproxy(described: Described): HaproxySetup | undefined {
    const [pid] = described.values("pid");
    if (pid === undefined) return undefined;
    const sections = sectionsOf(described.lines);
    const hasMaster = described.has("master") || sections.some(({ own }) => find(own, "master-worker").length > 0);
    const sockets = described.values("socket").filter((path) => /^(\/[\w.@+-]+)+$/.test(path));
    return {
        supervisor: supervisorOf(described),
        master: hasMaster ? Number(pid) : undefined,
        adminSocket: described.has("client") ? sockets[0] : undefined,
        isSocketConfigured: described.has("configured-socket"),
        hasSocketClient: described.has("client"),
        hasStateDirectory: described.has("state-directory"),
        sections,
    };
}

function sectionsOf(lines: readonly ConfigLine[]): Section[] {
    const sections: (Section & { own: Directive[]; effective: Directive[] })[] = [];
    for (const line of lines) {
        const words = line.text.replace(/#.*/, "").replace(/["']/g, "").trim().split(/\s+/);
        const [kind = "", name = ""] = words;
        if (SECTION.test(kind)) {
            const from = valueAfter(words, "from");
            const defaults = sections.filter((each) => each.kind === "defaults" && (from ?? each.name) === each.name);
            const inherited = kind === "defaults" && from === undefined ? [] : (defaults.at(-1)?.effective ?? []);
            sections.push({ kind, name, header: line, own: [], effective: [...inherited] });
        } else {
            sections.at(-1)?.own.push({ ...line, words });
            sections.at(-1)?.effective.push({ ...line, words });
        }
    }
    return sections;
}

/** The directives that start with these words. */
export function find(directives: readonly Directive[], ...start: readonly string[]): Directive[] {
    return directives.filter(({ words }) => start.every((word, index) => words[index] === word));
}

/** The word after the last occurrence of a keyword. */
export function valueAfter(words: readonly string[], keyword: string): string | undefined {
    return words.includes(keyword) ? words[words.lastIndexOf(keyword) + 1] : undefined;
}

/** The sections that accept connections. */
export function frontendsOf({ sections }: HaproxySetup): Section[] {
    return sections.filter(({ kind }) => kind === "frontend" || kind === "listen");
}

/** The sections that have servers. */
export function backendsOf({ sections }: HaproxySetup): Section[] {
    return sections.filter(({ kind }) => kind === "backend" || kind === "listen");
}

/** Whether a frontend can send connections to a backend. */
export function leadsTo(frontend: Section, backend: Section): boolean {
    const { effective } = frontend;
    const uses = ["default_backend", "use_backend"].flatMap((keyword) => find(effective, keyword, backend.name));
    return frontend === backend || uses.length > 0;
}

/** Whether a section reads HTTP instead of passing bytes through. */
export function readsHttp({ effective }: Section): boolean {
    return find(effective, "mode").at(-1)?.words[1] === "http";
}

/** An address or name, and a port. */
export interface Socket {
    /** Empty for every address. */
    readonly host: string;
    /** Undefined for a server that takes the frontend's port. */
    readonly port: number | undefined;
}

/** Where a frontend listens for TCP, port ranges aside. */
export function bindsOf({ own }: Section): { readonly host: string; readonly port: number }[] {
    return find(own, "bind")
        .flatMap(({ words }) => (words[1] ?? "").split(",").map(parseSocket))
        .flatMap(({ host, port }) => (port === undefined ? [] : [{ host, port }]));
}

/** The servers of a backend, each with its options after those of `default-server`. */
export function configuredServers({ own, effective }: Section): (Socket & { readonly options: readonly string[] })[] {
    return find(own, "server").map((server) => {
        const defaults = find(
            effective.slice(0, effective.length - own.length + own.indexOf(server)),
            "default-server",
        );
        const options = [...defaults.flatMap(({ words }) => words.slice(1)), ...server.words.slice(3)];
        return { ...parseSocket(server.words[2] ?? ""), options };
    });
}

/** The IPv4 address of a name; the name itself if it has none. */
export type Resolver = (name: string) => string;

/** Resolves the names in a configuration as its host does. */
export async function resolverOn(remote: Remote, host: RemoteHost, haproxy: HaproxySetup): Promise<Resolver> {
    const sockets = [...frontendsOf(haproxy).flatMap(bindsOf), ...backendsOf(haproxy).flatMap(configuredServers)];
    const names = [...new Set(sockets.map((socket) => socket.host))].filter(
        (name) => /^\w[\w.-]*$/.test(name) && !isIPv4(name),
    );
    if (names.length === 0) return (name) => name;
    const resolved = await describedBy(remote, host, resolveScript(names, 5), "resolving HAProxy's server names");
    return (name) => resolved.values(name)[0] ?? name;
}

/** The servers of a backend that are not `disabled`, each with the address of its host. */
export function enabledServers(backend: Section, resolve: Resolver) {
    return configuredServers(backend)
        .filter(({ options }) => !options.includes("disabled"))
        .map((server) => ({ ...server, address: resolve(server.host) }));
}

function parseSocket(text: string): Socket {
    const [, host = text, port] = /^(?:(?:ipv[46]|tcp[46]?)@)?([^@]*):(\d+)$/.exec(text) ?? [];
    const isAny = ["*", "0.0.0.0", "::", "[::]"].includes(host);
    return { host: isAny ? "" : host, port: port === undefined ? undefined : Number(port) };
}
