import { tryReadyzScript } from "../../../steps/handWritten/handWrittenScripts";
import type { AvailabilityGap } from "../../cluster/gaps";
import type { Remote, RemoteHost } from "../../adapters/ssh/remote";
import { type Described, describedBy, parseDescribed } from "../../adapters/host/described";
import {
    configuredServers,
    type Directive,
    enabledServers,
    find,
    type Resolver,
    type Section,
    valueAfter,
} from "./haproxySetup";

/** Server options with which HAProxy's check differs from the request that quorate tries. */
const CUSTOM = /^(port|addr|no-check(-ssl)?|check-(alpn|proto|send-proxy|via-socks4)|send-proxy.*)$/;
const RETRY = "run `quorate doctor` for the lines to add";

/** Those that select or define a health check. */
export function checkDirectives(directives: readonly Directive[]): Directive[] {
    return directives.filter(({ words }) =>
        /^(option (httpchk|ssl-hello-chk|tcp-check)|http-check|tcp-check)( |$)/.test(words.join(" ")),
    );
}

/** The last `option` that selects a kind of check wins. */
export function checksReadyz(backend: Section): boolean {
    const checks = checkDirectives(backend.effective);
    return (
        find(checks, "option").at(-1)?.words[1] === "httpchk" &&
        checks.some(({ words }) => words.some((word) => word.startsWith("/readyz"))) &&
        configuredServers(backend).every(({ options }) => options.includes("check") || options.includes("track"))
    );
}

/** The lines that make a backend check /readyz, and verify certificates as it does now; none if they could break or weaken its check. */
export function readyzLines(backend: Section): string[] {
    const checks = checkDirectives(backend.effective);
    const connects = checks.filter(({ words }) => words[1] === "connect").flatMap(({ words }) => words.slice(2));
    const servers = configuredServers(backend);
    const isCustom =
        connects.some((word) => word !== "ssl") ||
        servers.some(({ port, options }) => port === undefined || options.some((word) => CUSTOM.test(word)));
    if (isCustom || servers.length === 0) return [];
    const all = servers.map(({ options }) => options);
    const hasTls = (options: readonly string[]) =>
        connects.includes("ssl") || options.includes("ssl") || options.includes("check-ssl");
    const verifies = (options: readonly string[]) =>
        options.includes("verify")
            ? valueAfter(options, "verify") !== "none"
            : hasTls(options) || options.includes("ca-file");
    const request = ["option httpchk GET /readyz", "http-check expect status 200"];
    if (!all.some(verifies)) return [...request, "default-server check check-ssl verify none"];
    // Only a verification that the present check performs is known to succeed.
    const isVerifiedNow = all.every((options) => options.includes("check") && hasTls(options));
    return isVerifiedNow ? [...request, "default-server check check-ssl"] : [];
}

function socketsOf(backends: readonly Section[], resolve: Resolver): string[] {
    const servers = backends.flatMap((backend) => enabledServers(backend, resolve));
    return [...new Set(servers.map(({ address, port }) => `${address}:${port}`))];
}

/** Requests /readyz of these backends' servers from their load balancer. Never throws: a failed attempt has no statuses. */
export async function tryReadyz(
    remote: Remote,
    host: RemoteHost,
    backends: readonly Section[],
    resolve: Resolver,
): Promise<Described> {
    const sockets = socketsOf(
        backends.filter((backend) => readyzLines(backend).length > 0),
        resolve,
    );
    const nothing = parseDescribed("");
    if (sockets.length === 0) return nothing;
    return describedBy(remote, host, tryReadyzScript(sockets), "requesting /readyz").catch(() => nothing);
}

/** What to do instead of adding {@link readyzLines}; undefined if every server has passed that check. Pure. */
export function readyzObstacle(
    backends: readonly Section[],
    resolve: Resolver,
    tried: Described,
): Pick<AvailabilityGap, "next" | "install"> | undefined {
    if (backends.some((backend) => readyzLines(backend).length === 0)) {
        const custom = "the check has connection or TLS settings that quorate cannot try";
        return { next: `${custom}; keep them, and test a check of /readyz on a load balancer without the VIP first` };
    }
    if (tried.has("missing"))
        return { install: "curl", next: `quorate tries the check with curl; afterwards, ${RETRY}` };
    const failed = socketsOf(backends, resolve)
        .map((socket) => ({ socket, status: Number(tried.values(socket)[0] ?? 0) }))
        .filter(({ status }) => status !== 200);
    if (failed.length === 0) return undefined;
    const seen = failed.map(({ socket, status }) => `${socket}: ${status ? `HTTP ${status}` : "no response"}`);
    const remedy = failed.some(({ status }) => status === 401 || status === 403)
        ? "allow anonymous requests to /readyz only: an AuthenticationConfiguration with `anonymous.conditions` must replace the flag --anonymous-auth"
        : "wait until every API server is ready";
    return {
        next: `keep the present check, because a check of /readyz would fail (${seen.join(", ")}); ${remedy}, then ${RETRY}`,
    };
}
