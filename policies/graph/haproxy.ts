import { Duration } from "../../model/duration";
import { noticesWithin } from "../../model/healthCheck";
import { type HostText, hostTexts } from "./commands";
import type { GraphResource } from "./resource";

/** The health check settings of an HAProxy backend. */
export interface HaproxyBackend {
    readonly source: HostText;
    readonly name: string;
    /** Whether only its own host can reach it, because its frontends listen on loopback only. */
    readonly local: boolean;
    readonly servers: readonly HaproxyServer[];
    /** Path of the HTTP check; undefined when a TCP connection is the check. */
    readonly checkPath: string | undefined;
    /** The timeout of one check; undefined if it equals the interval. */
    readonly checkTimeout: Duration | undefined;
}

/** How HAProxy checks one server of a backend. */
export interface HaproxyServer {
    readonly name: string;
    readonly port: number | undefined;
    readonly checked: boolean;
    /** The time between checks; undefined if it cannot be parsed. */
    readonly interval: Duration | undefined;
    readonly fall: number | undefined;
}

const SECTION =
    /^\s*(global|defaults|frontend|backend|listen|resolvers|peers|userlist|program|cache|ring)\b\s*(\S*)\s*$/;
/** quorate's own backend that gets no requests, and only checks whether hosts are up. */
const HOST_CHECK_BACKEND = "hosts";
const API_SERVER_PORT = 6443;
const HEALTH_PATHS = ["/readyz", "/livez", "/healthz"];

interface Section {
    readonly kind: string;
    readonly name: string;
    readonly lines: readonly string[];
}

/**
 * The `backend` and `listen` sections of HAProxy configurations anywhere in a text, including in a script that writes
 * one. Skips backends that only track others or are fallbacks. As in HAProxy, the preceding `defaults` section applies.
 */
export function haproxyBackends(source: HostText): readonly HaproxyBackend[] {
    let defaults: readonly string[] = [];
    const backends: HaproxyBackend[] = [];
    const all = sections(source.text);
    for (const section of all) {
        if (section.kind === "defaults") defaults = section.lines;
        if (section.kind !== "backend" && section.kind !== "listen") continue;
        if (isTracking(section) || isFallback(section, all) || section.name === HOST_CHECK_BACKEND) continue;
        const backend = readBackend(source, section.name, [...defaults, ...section.lines]);
        if (backend.servers.length > 0) backends.push({ ...backend, local: isLocal(section, all) });
    }
    return backends;
}

/** Whether all its servers take their state from those of another backend (`track`), which has the checks. */
function isTracking({ lines }: Section): boolean {
    return lines.filter((line) => line.startsWith("server ")).every((line) => words(line).includes("track"));
}

/** Whether requests reach it only while another backend has no server that passes its checks. */
function isFallback(section: Section, all: readonly Section[]): boolean {
    const own = all.flatMap((other) => usesOf(section, other));
    // Further terms only narrow a condition, unless they are alternatives.
    const needsNoServer = (line: string): boolean =>
        /\sif\s+\{\s*nbsrv\([^)]+\)\s+eq\s+0\s*\}/.test(line) && !/\s(\|\||or)\s/i.test(line);
    return own.length > 0 && own.every(needsNoServer);
}

/** The lines of a section that route requests to a backend. */
function usesOf({ name }: Section, { lines }: Section): readonly string[] {
    return lines.filter((line) => /^(use|default)_backend\s/.test(line) && words(line)[1] === name);
}

function isLocal(section: Section, all: readonly Section[]): boolean {
    const binds = all
        .filter((other) => other === section || usesOf(section, other).length > 0)
        .flatMap(({ lines }) => lines.map(words).filter(([keyword]) => keyword === "bind"));
    const addresses = binds.flatMap(([, list = ""]) => list.split(","));
    return addresses.length > 0 && addresses.every((address) => /^(127\.|localhost:|\[::1\]:)/.test(address));
}

/** Whether requests to it go to Kubernetes API servers: by their port, or by a check of one of their health paths. */
export function leadsToApiServers({ servers, checkPath }: HaproxyBackend): boolean {
    return servers.some(({ port }) => port === API_SERVER_PORT) || HEALTH_PATHS.includes(pathOnly(checkPath));
}

/** A check's path without its query. */
export function pathOnly(path: string | undefined): string {
    return (path ?? "").split("?")[0] ?? "";
}

/**
 * The longest time that HAProxy takes to mark a server down: `fall` checks, each with its interval and timeout.
 * Undefined if the settings cannot be parsed.
 */
export function detectionTime({ servers, checkTimeout }: HaproxyBackend): Duration | undefined {
    const times = servers.map(({ interval, fall }) =>
        interval === undefined || fall === undefined
            ? undefined
            : noticesWithin({ interval, timeout: checkTimeout ?? interval, fall }),
    );
    return times.reduce((longest, time) => {
        if (longest === undefined || time === undefined) return undefined;
        return time.isLongerThan(longest) ? time : longest;
    });
}

function sections(text: string): readonly Section[] {
    const found: { kind: string; name: string; lines: string[] }[] = [];
    for (const line of text.split("\n")) {
        const [, kind, name] = SECTION.exec(line) ?? [];
        if (kind !== undefined) found.push({ kind, name: name ?? "", lines: [] });
        else found.at(-1)?.lines.push(line.replace(/\s#.*$/, "").trim());
    }
    return found;
}

function readBackend(source: HostText, name: string, lines: readonly string[]): Omit<HaproxyBackend, "local"> {
    const after = (start: string) => lines.filter((line) => line.startsWith(`${start} `)).at(-1);
    const forAll = lines.filter((line) => line.startsWith("default-server ")).map((line) => words(line).slice(1));
    const timeout = after("timeout check");
    return {
        source,
        name,
        servers: lines
            .map(words)
            .filter(([keyword, , address]) => keyword === "server" && address !== undefined)
            .map(([, server = "", address = "", ...options]) =>
                readServer(server, address, [...forAll.flat(), ...options]),
            ),
        checkPath: checkPath(lines),
        checkTimeout: timeout === undefined ? undefined : haproxyTime(words(timeout)[2]),
    };
}

/** `option httpchk [METHOD] PATH`, or the newer `http-check send ... uri PATH`. */
function checkPath(lines: readonly string[]): string | undefined {
    const option = lines.filter((line) => /^option\s+httpchk\b/.test(line)).at(-1);
    if (option === undefined) return undefined;
    const sent = lines.map((line) => /^http-check\s+send\b.*\suri\s+(\S+)/.exec(line)?.[1]).filter(Boolean);
    return sent.at(-1) ?? words(option).find((word) => word.startsWith("/")) ?? "/";
}

function readServer(name: string, address: string, options: readonly string[]): HaproxyServer {
    const port = /:(\d+)$/.exec(address)?.[1];
    const given = (option: string) => {
        const index = options.lastIndexOf(option);
        return index < 0 ? undefined : options[index + 1];
    };
    const [interval, fall] = [given("inter"), given("fall")];
    return {
        name,
        port: port === undefined ? undefined : Number(port),
        checked: options.lastIndexOf("check") > options.lastIndexOf("no-check"),
        // HAProxy's own defaults: a check every 2 s, out after 3 failed ones (configuration manual, 5.2).
        interval: interval === undefined ? Duration.seconds(2) : haproxyTime(interval),
        fall: fall === undefined ? 3 : wholeNumber(fall),
    };
}

function words(line: string): string[] {
    return line.split(/\s+/).filter((word) => word !== "");
}

function wholeNumber(word: string): number | undefined {
    return /^\d+$/.test(word) ? Number(word) : undefined;
}

/** HAProxy's notation: a number without a unit is milliseconds. */
function haproxyTime(word: string | undefined): Duration | undefined {
    if (word === undefined || !/^\d+(ms|s|m|h)?$/.test(word)) return undefined;
    return /\d$/.test(word) ? Duration.milliseconds(Number(word)) : Duration.parse(word);
}

/** The HAProxy backends for API servers in the configurations that these resources send to hosts. */
export function apiBackends(resources: readonly GraphResource[]): readonly HaproxyBackend[] {
    return resources.flatMap(hostTexts).flatMap(haproxyBackends).filter(leadsToApiServers);
}
