import type { InventoryHandWritten } from "../../../../model/inventory";
import { STATUS_PORT } from "../../../../model/ports";
import type { AvailabilityGap, GapEdit } from "../../../ports/gaps";
import { bindsOf, configuredServers, find, type HaproxySetup, type Section, valueAfter } from "../haproxy/haproxySetup";
import { type KeepalivedSetup, named } from "../keepalived/keepalivedSetup";
import { below, INDENT, reload, within } from "./gapEdits";

// The gaps of hand-written health checks. They fail requests when a server hangs or the API is down, not during a
// rolling run, so they affect no host's maintenance.

/**
 * With these lines HAProxy notices a hung server within 3.5 s, and rides out half a second of errors. They lack
 * `on-marked-down shutdown-sessions`, which would also close the connections of a server that is only busy.
 */
export const CHECK_TIMES = ["timeout check 1s", "default-server inter 1s fastinter 500ms fall 2"] as const;
/** The limit of the drill `api-server-hung`. */
const NOTICE_SECONDS = 5;
const TIMING = / +(inter|fastinter|fall) +\S+/g;
const MONITOR = "haproxy_alive";

/** One of HAProxy's times, whose default unit is the millisecond. */
export function seconds(time: string | undefined, otherwise: number): number {
    const [, amount, unit] = /^(\d+)(ms|s|m)?$/.exec(time ?? "") ?? [];
    return amount === undefined ? otherwise : Number(amount) * (unit === "m" ? 60 : unit === "s" ? 1 : 0.001);
}

/** The longest time until the backend's checks notice a hung server; 0 without checks. */
function hangSeconds(backend: Section): number {
    const timeout = find(backend.effective, "timeout", "check").at(-1)?.words[2];
    const times = configuredServers(backend)
        .filter(({ options }) => options.includes("check"))
        .map(({ options }) => {
            const interval = seconds(valueAfter(options, "inter"), 2);
            const fall = Number(valueAfter(options, "fall")) || 3;
            const fast = seconds(valueAfter(options, "fastinter"), interval);
            return interval + fall * seconds(timeout, interval) + (fall - 1) * fast;
        });
    return Math.max(0, ...times);
}

/** Server lines that override the times are replaced where they are, because their order matters. */
function timingEdits({ header, own }: Section): GapEdit[] {
    const overriding = own.filter(({ words, text }) => /server/.test(words[0] ?? "") && text.match(TIMING));
    const replacements = overriding.map(({ file, text }) => {
        const line = text.replace(TIMING, "");
        return { file, under: text.trim(), remove: [], add: line.trim() === "default-server" ? [] : [line] };
    });
    const edit = below(header, [...find(own, "timeout", "check"), ...overriding], CHECK_TIMES);
    return [...replacements.filter(({ add }) => add.length > 0), edit];
}

/** @param backends those of the API */
export function slowCheck(
    host: string,
    haproxy: HaproxySetup,
    backends: readonly Section[],
): AvailabilityGap | undefined {
    const slow = backends.filter((backend) => hangSeconds(backend) > NOTICE_SECONDS);
    if (slow.length === 0) return undefined;
    const edits = slow.flatMap(timingEdits);
    const hasSecret = JSON.stringify(edits).includes("(hidden)");
    const byHand = hasSecret ? `set \`${CHECK_TIMES.join("` and `")}\`, remove other times from its servers, and ` : "";
    const longest = Math.ceil(Math.max(...slow.map(hangSeconds)));
    return {
        id: "slow-check",
        hosts: [host],
        affects: [],
        problem: `HAProxy needs up to ${longest} s to notice an API server that hangs, and sends it requests meanwhile`,
        edits: hasSecret ? [] : edits,
        next: byHand + reload("HAProxy", haproxy.supervisor),
    };
}

/**
 * A keepalived that checks the API, although its VIP also serves applications. In an API outage the check fails and
 * recovers on one host before another, so the VIP moves, or has no owner at all (TRAPS 30).
 */
export function apiTracking(
    { host, backends }: InventoryHandWritten,
    haproxy: HaproxySetup,
    { apiChecks, hasCurl, usedPorts, supervisor }: KeepalivedSetup,
): AvailabilityGap | undefined {
    if (apiChecks.length === 0 || !backends.some(({ purpose }) => purpose === "ingress")) return undefined;
    const monitor = haproxy.sections.find(({ name }) => name === MONITOR);
    let port = (monitor && bindsOf(monitor)[0]?.port) ?? STATUS_PORT;
    while (monitor === undefined && usedPorts.includes(port)) port++;
    const lines = [`bind 127.0.0.1:${port}`, "mode http", "monitor-uri /alive", "no log"];
    const frontend = {
        file: haproxy.sections.at(-1)?.header.file ?? "haproxy.cfg",
        remove: [],
        add: [`frontend ${MONITOR}`, ...lines.map((line) => INDENT + line)],
    };
    const script = `script "/usr/bin/curl --fail --silent --max-time 1 --output /dev/null http://127.0.0.1:${port}/alive"`;
    const settings = [script, "interval 1", "timeout 2", "fall 2"];
    // A setting on the line that opens its block cannot be deleted by itself.
    const isOneLine = apiChecks.some(({ text, children }) => children.some((each) => each.text === text));
    const byHand = isOneLine ? `set \`${settings.join("`, `")}\` in its vrrp_script, and ` : "";
    const edits = (isOneLine ? [] : apiChecks).flatMap((check) => {
        const old = ["script", "interval", "timeout", "fall"].flatMap((keyword) => named(check.children, keyword));
        return within(check, old, settings);
    });
    return {
        id: "vip-check",
        hosts: [host],
        affects: [],
        problem:
            "keepalived checks the API instead of HAProxy, so an API outage, such as a restore, moves the VIP and " +
            "resets the connections of applications",
        edits: [...(monitor ? [] : [frontend]), ...edits],
        ...(!hasCurl && { install: "curl" }),
        next: `reload HAProxy on every host first; then ${byHand}${reload("keepalived", supervisor)}`,
    };
}
