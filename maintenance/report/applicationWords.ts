import type { TargetReport } from "../probe/reportShape";

/** A target as its user knows it: a chosen route has its workload's name. */
export function labelOf({ name, workload }: Pick<TargetReport, "name" | "workload">): string {
    return workload ?? name;
}

/** Legend lines of the form `APPLICATION is URL`. A probe target's name starts with its application. Empty for a single application. */
export function applicationLines(targets: readonly TargetReport[]): string[] {
    const lines = new Set(
        targets.flatMap(({ name, workload, url }) => (url ? [`${workload ?? name.split("/")[0]} is ${url}`] : [])),
    );
    return lines.size > 1 ? [...lines] : [];
}

/** How the WebSocket sessions of these targets closed; undefined if they have none. */
export function formatSessions(targets: readonly TargetReport[]): string | undefined {
    const all = targets.flatMap(({ sessions, failed }) => (sessions ? [{ ...sessions, failed }] : []));
    if (all.length === 0) return undefined;
    const sum = (key: keyof (typeof all)[number]) => all.reduce((total, each) => total + each[key], 0);
    const ends = `${sum("closed")} closed cleanly, ${sum("reset")} reset, ${sum("silent")} went silent`;
    return `${sum("held")} WebSocket sessions: ${ends}, ${sum("failed")} failed to reconnect`;
}

/** The methods and protocols, as in `GET, POST over HTTP/1.1 and HTTP/2, WebSocket handshakes`. */
export function formatRequests(targets: readonly TargetReport[]): string {
    const http = targets.filter(({ protocol }) => protocol !== "WebSocket");
    const methods = new Set(http.map(({ name }) => /\/(?:h2-)?([a-z]+)-/.exec(name)?.[1]?.toUpperCase() ?? "GET"));
    const protocols = new Set(http.map(({ protocol }) => protocol));
    return [
        ...(http.length === 0 ? [] : [`${[...methods].join(", ")} over ${[...protocols].join(" and ")}`]),
        ...(http.length === targets.length ? [] : ["WebSocket handshakes"]),
    ].join(", ");
}

/** The failures of each protocol, if there are failures and several protocols; resent streams; WebSocket sessions. */
export function protocolFigures(targets: readonly TargetReport[]): string[] {
    const byProtocol = Map.groupBy(targets, ({ protocol }) => protocol);
    const sum = (own: readonly TargetReport[], key: "failed" | "retriedOnFreshConnection") =>
        own.reduce((total, target) => total + target[key], 0);
    const failed = [...byProtocol].map(([protocol, own]) => `${sum(own, "failed")} over ${protocol}`);
    const resent = sum(byProtocol.get("HTTP/2") ?? [], "retriedOnFreshConnection");
    return [
        byProtocol.size > 1 && sum(targets, "failed") > 0 ? failed.join(", ") : undefined,
        resent === 0 ? undefined : `${resent} refused HTTP/2 stream${resent === 1 ? "" : "s"} resent`,
        formatSessions(targets),
    ].filter((figure) => figure !== undefined);
}
