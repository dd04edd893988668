import { isIPv4 } from "node:net";
import type { InventoryHandWritten } from "../../../../model/inventory";
import { resolveScript } from "../../../../steps/discover/discoverScripts";
import { HAPROXY_SECTIONS, showHaproxyScript } from "../../../../steps/handWritten/handWrittenScripts";
import { type Remote, RemoteError, type RemoteHost } from "../../ssh/remote";
import {
    type ConfigLine,
    type ScriptDescription,
    describedBy,
    type Supervisor,
    supervisorOf,
} from "../../host/described";
import { parseRunningServers, type RunningServer } from "./haproxyOutput";

// Reads and parses the configuration of an HAProxy that quorate has not set up.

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
    /** The directives of its `defaults` section, then the very objects of `own`. */
    readonly effective: readonly Directive[];
    /** What the running HAProxy reports. Undefined without a socket to query. */
    readonly servers?: readonly RunningServer[] | undefined;
    readonly listeners?: readonly Socket[] | undefined;
    /** Whether a server has passed its last health check with a mere TCP or TLS handshake. */
    readonly hasNonHttpCheck?: boolean | undefined;
}

/** A running HAProxy, with its configuration as it is on disk. */
export interface HaproxySetup {
    readonly pid: number;
    /** The listening sockets of all frontends, as the kernel lists them. */
    readonly listeners: readonly Socket[];
    readonly supervisor: Supervisor;
    /** The process that reloads it; undefined without master-worker mode. */
    readonly master: number | undefined;
    /** Undefined if it has none, or the host has no tool to connect to one. */
    readonly adminSocket: string | undefined;
    readonly isSocketConfigured: boolean;
    readonly hasSocketClient: boolean;
    /** Whether /var/lib/haproxy exists where it runs. */
    readonly hasStateDirectory: boolean;
    readonly sections: readonly Section[];
}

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
export function parseHaproxy(described: ScriptDescription): HaproxySetup | undefined {
    const [pid] = described.values("pid");
    if (pid === undefined) return undefined;
    const state = described.values("state");
    // `show servers state` starts with the version of its format. Without a socket, or after an error, that is missing.
    const servers = state[0] === "1" ? parseRunningServers(state.join("\n")) : undefined;
    const frontends = described.values("frontend");
    const listeners = described.values("listens").map((line) => {
        const [descriptor, address = ""] = line.split(" ");
        const withoutInterface = address.replace(/%[^:]*/, ""); // `ss` prints 0.0.0.0%eth0:80
        return { descriptor, ...parseSocket(withoutInterface) };
    });
    const listenersOf = (name: string) =>
        listeners.filter(({ descriptor }) => frontends.includes(`${descriptor} ${name}`));
    const sections = sectionsOf(described.lines).map((section) => ({
        ...section,
        servers: servers?.filter(({ backend }) => backend === section.name),
        listeners: frontends.length === 0 ? undefined : listenersOf(section.name),
        hasNonHttpCheck: servers && described.values("non-http-check").includes(section.name),
    }));
    const hasMaster = described.has("master") || sections.some(({ own }) => find(own, "master-worker").length > 0);
    const sockets = described.values("socket").filter((path) => /^(\/[\w.@+-]+)+$/.test(path));
    return {
        pid: Number(pid),
        listeners,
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
        if (HAPROXY_SECTIONS.includes(kind)) {
            // A section inherits from the `defaults` that `from` names, or else from the last; a `defaults` only by name.
            const from = valueAfter(words, "from");
            const defaults = sections.filter((each) => each.kind === "defaults");
            const implicit = kind === "defaults" ? undefined : defaults.at(-1);
            const parent = from === undefined ? implicit : defaults.findLast((each) => each.name === from);
            sections.push({ kind, name, header: line, own: [], effective: [...(parent?.effective ?? [])] });
        } else {
            const directive = { ...line, words };
            sections.at(-1)?.own.push(directive);
            sections.at(-1)?.effective.push(directive);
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

/** Matches `if { hdr(host) -i shop.test shop.test:80 }`, and captures the first name. */
const HOST_CONDITION = /^if \{ (?:req\.)?hdr\(host\)(?: -i)? (\w[\w.-]*)[\w .:-]* }$/i;

/**
 * The host name for which a frontend chooses a backend, or `*` if that is its default backend. Undefined if the
 * frontend has only one backend, or also chooses by anything but a host name.
 */
export function hostHeaderOf({ effective }: Section, backend: Section): string | undefined {
    const rules = find(effective, "use_backend").map(({ words: [, name, ...condition] }) => {
        // `if NAME` is read as `if { the definition of that ACL }`.
        const [operator, aclName = ""] = condition;
        const [acl] = condition.length === 2 ? find(effective, "acl", aclName) : [];
        const inlined = acl ? `${operator} { ${acl.words.slice(2).join(" ")} }` : condition.join(" ");
        return { name, host: HOST_CONDITION.exec(inlined)?.[1] };
    });
    if (rules.length === 0 || rules.some(({ host }) => host === undefined)) return undefined;
    const isDefault = find(effective, "default_backend").at(-1)?.words[1] === backend.name;
    return isDefault ? "*" : rules.find(({ name }) => name === backend.name)?.host;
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

/** The TCP ports of a frontend. Without a socket, only those that its configuration spells out. */
export function bindsOf({ own, listeners }: Section): { readonly port: number }[] {
    const sockets = listeners ?? find(own, "bind").flatMap(({ words }) => (words[1] ?? "").split(",").map(parseSocket));
    return sockets.flatMap(({ port }) => (port === undefined ? [] : [{ port }]));
}

/** The ports of all frontends: in `http` mode, in `tcp` mode to the API servers, and in `tcp` mode to anything else. */
export function portsByUse(
    haproxy: HaproxySetup,
    { frontends, backends }: Pick<InventoryHandWritten, "frontends" | "backends">,
): Readonly<Record<"httpPorts" | "apiPorts" | "tcpPorts", readonly number[]>> {
    const ports = (isHttp: boolean): number[] =>
        frontendsOf(haproxy)
            .filter((frontend) => readsHttp(frontend) === isHttp)
            .flatMap(bindsOf)
            .map(({ port }) => port);
    const api = backends.filter(({ purpose }) => purpose === "api").map(({ name }) => name);
    const isApi = (port: number): boolean => frontends.some((each) => each.port === port && api.includes(each.backend));
    const tcp = ports(false);
    return { httpPorts: ports(true), apiPorts: tcp.filter(isApi), tcpPorts: tcp.filter((port) => !isApi(port)) };
}

/** A `server` or `server-template` line. */
export interface ConfiguredServer extends Socket {
    /** For a template, the prefix of its servers' names. */
    readonly name: string;
    readonly isTemplate: boolean;
    /** The options of `default-server`, then its own. */
    readonly options: readonly string[];
}

/** The server lines of a backend. */
export function configuredServers({ own, effective }: Section): ConfiguredServer[] {
    return [...find(own, "server"), ...find(own, "server-template")].map((server) => {
        const [keyword, name = "", ...rest] = server.words;
        const isTemplate = keyword !== "server";
        const [socket = "", ...ownOptions] = rest.slice(isTemplate ? 1 : 0);
        const linesAbove = effective.slice(0, effective.indexOf(server));
        const defaults = find(linesAbove, "default-server");
        const options = [...defaults.flatMap(({ words }) => words.slice(1)), ...ownOptions];
        return { ...parseSocket(socket), name, isTemplate, options };
    });
}

/** The IPv4 address of a name; the name itself if it has none. */
export type Resolver = (name: string) => string;

/** Resolves server names as the host does, unless HAProxy has reported their addresses. */
export async function resolverOn(remote: Remote, host: RemoteHost, haproxy: HaproxySetup): Promise<Resolver> {
    const sockets = backendsOf(haproxy)
        .filter(({ servers }) => servers === undefined)
        .flatMap(configuredServers);
    const names = [...new Set(sockets.map((socket) => socket.host))].filter(
        (name) => /^\w[\w.-]*$/.test(name) && !isIPv4(name),
    );
    if (names.length === 0) return (name) => name;
    const resolved = await describedBy(remote, host, resolveScript(names, 5), "resolving HAProxy's server names");
    return (name) => resolved.values(name)[0] ?? name;
}

/** A server that is not `disabled`. */
export interface EnabledServer extends Pick<ConfiguredServer, "name" | "port" | "options"> {
    readonly address: string;
}

/** Whether a line of the configuration defines this server. */
export function defines({ name, isTemplate }: ConfiguredServer, server: { readonly name: string }): boolean {
    return server.name.startsWith(name) && (isTemplate ? /^\d+$/ : /^$/).test(server.name.slice(name.length));
}

/** The servers that a backend runs. Without a socket, only those that its configuration spells out. */
export function enabledServers(backend: Section, resolve: Resolver): EnabledServer[] {
    const lines = configuredServers(backend);
    if (backend.servers === undefined)
        return lines
            .filter(
                ({ host, isTemplate, options }) => !isTemplate && !host.includes("$") && !options.includes("disabled"),
            )
            .map((server) => ({ ...server, address: resolve(server.host) }));
    return backend.servers.map((server) => ({
        ...server,
        port: server.port || undefined,
        options: lines.find((line) => defines(line, server))?.options ?? [],
    }));
}

function parseSocket(text: string): Socket {
    const [, host = text, port] = /^(?:(?:ipv[46]|tcp[46]?)@)?([^@]*):(\d+)$/.exec(text) ?? [];
    const isAny = ["*", "0.0.0.0", "::", "[::]"].includes(host);
    return { host: isAny ? "" : host.replace(/^\[(.*)\]$/, "$1"), port: port === undefined ? undefined : Number(port) };
}
