import type { IncomingHttpHeaders } from "node:http";
import type { Call } from "./httpExchange";
import type { PlannedRequest } from "./openLoop";
import { isConclusive, type Sample } from "./sample";
import { SUCCESS } from "./servedStatuses";
import { stalledBetween } from "./stallWatch";
import type { Target } from "./target";

/** Bodies in which applications name their pod: `Hostname: web-7d9f` as whoami does, `pod=...`, or such a key in JSON. */
const IN_BODY = /(?:^|[\s{,])"?(?:hostname|pod|podname|pod_name)"?\s*[:=]\s*"?([a-z0-9][a-z0-9.-]*)/i;

/** Evaluates the result of a request. */
export function toSample(target: Target, request: PlannedRequest, result: Call): Sample {
    const { name, kind, served = SUCCESS, confidential } = target;
    const call = confidential ? { ...result, headers: {}, body: "" } : result;
    const { channel, planned, timeoutMs } = request;
    const ok = call.error === null && call.status !== null && served.has(call.status);
    const outcome = {
        start: call.start.at,
        end: call.end.at,
        stalled: stalledBetween(call.start, call.end),
        ok,
        error: ok ? null : (call.error ?? ("status" as const)),
    };
    return {
        ...{ target: name, kind, channel, planned },
        ...outcome,
        judged: isConclusive(outcome, timeoutMs),
        status: call.status,
        detail: ok ? "" : call.detail || redirection(call) || firstLine(call.body),
        connection: call.reused && !call.retriedOnFreshConnection ? "reused" : "new",
        retriedOnFreshConnection: call.retriedOnFreshConnection,
        ...(call.fellBack === true && { fellBack: true }),
        pod: kind === "ingress" ? answeringPod(call.headers, call.body) : null,
    };
}

function redirection({ headers: { location } }: Call): string {
    return location === undefined ? "" : `redirected to ${withoutSecrets(location)}`;
}

/** Drops credentials, the query, the fragment and path parameters such as `;jsessionid=`, which carry tokens. */
function withoutSecrets(url: string): string {
    return url.replace(/\/\/[^/?#]*@/, "//").replace(/[?#;].*/s, "");
}

/** The reason in an error response: the message of a Kubernetes Status, or else the first line. */
function firstLine(body: string): string {
    const message = /"message":\s*"((?:[^"\\]|\\.)*)"/.exec(body)?.[1];
    const line = message ?? body.trimStart().split("\n", 1)[0] ?? "";
    // An error page may repeat the request's URL, or link to a login.
    return line.replace(/(?<=\/\/)[^\s/"']*@|(?<=\S)[?#;][\w%.~-]+=[^\s"'<>]*/g, "").slice(0, 200);
}

/** The pod that responded, from the header `x-pod` or `x-pod-name` or from the body; null if neither names it. */
export function answeringPod(headers: IncomingHttpHeaders, body: string): string | null {
    const header = headers["x-pod"] ?? headers["x-pod-name"];
    return (Array.isArray(header) ? header[0] : header) ?? IN_BODY.exec(body)?.[1] ?? null;
}
