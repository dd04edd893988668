import { tryReadyzScript } from "../../../../steps/handWritten/handWrittenScripts";
import { printable } from "../../../base/printable";
import type { AvailabilityGap } from "../../../ports/gaps";
import type { Remote, RemoteHost } from "../../ssh/remote";
import { type ScriptDescription, describedBy, parseDescribed } from "../../host/described";
import {
    configuredServers,
    defines,
    type Directive,
    enabledServers,
    find,
    type HaproxySetup,
    type Resolver,
    type Section,
    valueAfter,
} from "./haproxySetup";

// Before quorate advises a /readyz health check for a hand-written HAProxy, it tries that check with the load
// balancer's own binary. Advice that fails every server would take the API down.

/**
 * Server options that rule out a trial: the check would not go to the API server, or needs credentials that must stay
 * on the host.
 */
const CUSTOM = /^(port|addr|track|no-check|\(hidden\))$/;
const RETRY = "run `quorate doctor` for the lines to add";

/** The directives that select or define a health check. */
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
    const connect = checks.filter(({ words }) => words[1] === "connect").at(-1);
    const connects = connect?.words.slice(2) ?? [];
    const servers = configuredServers(backend);
    const words = [...checks.flatMap((check) => check.words), ...servers.flatMap(({ options }) => options)];
    if (servers.length === 0 || words.some((word) => CUSTOM.test(word))) return [];
    const all = servers.map(({ options }) => options);
    const hasTls = (options: readonly string[]) =>
        connects.includes("ssl") || options.includes("ssl") || options.includes("check-ssl");
    const verifies = (options: readonly string[]) =>
        options.includes("verify")
            ? valueAfter(options, "verify") !== "none"
            : hasTls(options) || options.includes("ca-file");
    const request = connects.some((word) => word !== "ssl")
        ? ["option httpchk", `http-check connect ${connects.join(" ")}`, "http-check send meth GET uri /readyz"]
        : ["option httpchk GET /readyz"];
    const tls = `default-server check check-ssl${all.some(verifies) ? "" : " verify none"}`;
    return [...request, "http-check expect status 200", tls];
}

/**
 * The configuration for the trial: the backend with {@link readyzLines} added, reduced to what affects its health
 * checks.
 */
function trialSections(backend: Section, resolve: Resolver): string[] {
    const added = readyzLines(backend).map((text) => ({ file: "", text, words: text.split(" ") }));
    const inherited = backend.effective.filter((line) => !backend.own.includes(line));
    const own = [...added, ...backend.own.filter((line) => checkDirectives([line]).length === 0)];
    const relevant = (lines: readonly Directive[]): string[] =>
        [
            ...checkDirectives(lines),
            ...lines.filter(({ text }) => /^ *(mode|source|timeout +(connect|check)) /.test(text)),
        ].map(({ text }) => text);
    // A `disabled` server may have been enabled at runtime.
    const servers = enabledServers({ ...backend, own, effective: [...inherited, ...own] }, resolve).map(
        ({ name, address, port = "", options }) =>
            `server ${name} ${address}:${port} ${options.join(" ").replace(/\bresolvers \S+/g, "")} enabled`,
    );
    return [
        "defaults",
        ...relevant(inherited),
        `backend ${backend.name}`,
        "option log-health-checks",
        ...relevant(own),
        ...servers,
    ];
}

function serverNames(backends: readonly Section[], resolve: Resolver): string[] {
    return backends.flatMap((backend) => enabledServers(backend, resolve).map(({ name }) => `${backend.name}/${name}`));
}

/**
 * Tries the check of {@link readyzLines} with the load balancer's own HAProxy binary. Never throws: a failed trial has
 * no results.
 */
export async function tryReadyz(
    remote: Remote,
    host: RemoteHost,
    haproxy: HaproxySetup | undefined,
    backends: readonly Section[],
    resolve: Resolver,
): Promise<ScriptDescription> {
    const nothing = parseDescribed("");
    const count = serverNames(backends, resolve).length;
    if (haproxy === undefined || count === 0 || backends.some((each) => readyzLines(each).length === 0)) return nothing;
    const tls = haproxy.sections
        .flatMap(({ kind, own }) => (kind === "global" ? own.map(({ text }) => text) : []))
        .filter((text) => /^ *(ssl-|ca-base|crt-base)/.test(text));
    const config = [
        "maxconn 10",
        "nbthread 1",
        "max-spread-checks 1",
        ...tls,
        ...backends.flatMap((each) => trialSections(each, resolve)),
    ];
    const script = tryReadyzScript(haproxy.pid, config.join("\n"), count);
    return describedBy(remote, host, script, "trying a check of /readyz").catch(() => nothing);
}

/** Whether the configuration has a server whose address is unknown. */
function hasUnknownServer(backend: Section, resolve: Resolver): boolean {
    const known = enabledServers(backend, resolve);
    return (
        known.length === 0 ||
        configuredServers(backend).some(
            (line) => !line.options.includes("disabled") && !known.some((each) => defines(line, each)),
        )
    );
}

/**
 * Why adding {@link readyzLines} cannot be recommended, and what to do instead; undefined if every server has passed
 * that check. Pure.
 */
export function readyzObstacle(
    backends: readonly Section[],
    resolve: Resolver,
    tried: ScriptDescription,
): Pick<AvailabilityGap, "next"> | undefined {
    const untried = (why: string) => ({
        next: `quorate cannot try a check of /readyz (${why}); keep the check's other settings, and test that path on a load balancer without the VIP first`,
    });
    if (backends.some((backend) => readyzLines(backend).length === 0))
        return untried("the check has credentials or its own target");
    if (backends.some((backend) => hasUnknownServer(backend, resolve)))
        return untried("HAProxy has not reported the address of every server");
    const results = serverNames(backends, resolve).map((name) => ({ name, result: tried.values(name)[0] }));
    const failed = results.filter(({ result }) => result !== undefined && !/^succeeded: .*code: 200\b/.test(result));
    if (failed.length === 0) {
        const unchecked = results.filter(({ result }) => result === undefined).map(({ name }) => name);
        if (unchecked.length === 0) return undefined;
        return untried(printable(tried.values("error")[0] ?? `no result for ${unchecked.join(", ")}`));
    }
    const seen = printable(failed.map(({ name, result }) => `${name} ${result}`).join("; "));
    const remedy = /code: 40[13]/.test(seen)
        ? "allow anonymous requests to /readyz only: an AuthenticationConfiguration with `anonymous.conditions` must replace the flag --anonymous-auth"
        : "fix that, or wait until every API server is ready";
    return {
        next: `keep the present check, because a check of /readyz would fail (${seen}); ${remedy}, then ${RETRY}`,
    };
}
