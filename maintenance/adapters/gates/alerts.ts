import { z } from "zod";
import { Duration } from "../../../model/duration";
import { parseJson } from "../../base/attempt";
import type { Labels } from "../../ports/health";
import type { Read } from "./alertServer";

/** Twice the default interval at which Prometheus resends alerts. */
const RESEND = Duration.parse("2m");

const labels = z.record(z.string(), z.string());
const queryResponse = z.object({
    status: z.literal("success"),
    data: z.union([
        z.object({ resultType: z.enum(["vector", "matrix"]), result: z.array(z.object({ metric: labels })) }),
        z.object({ resultType: z.enum(["scalar", "string"]) }),
    ]),
    warnings: z.array(z.string()).default([]),
    /** VictoriaMetrics sets this if a storage node is down. */
    isPartial: z.boolean().default(false),
});

/** The labels of each series that a query returns. @throws Error also for a result that may be incomplete */
export async function querySeries(read: Read, query: string): Promise<Labels[]> {
    const body = await read(`/api/v1/query?${new URLSearchParams({ query })}`);
    const { data, warnings, isPartial } = parse(queryResponse, body);
    if (!("result" in data)) throw new Error(`the query returns a ${data.resultType}; expected series`);
    if (isPartial) throw new Error("the result may be incomplete: the server marks it as partial");
    // Thanos and remote read report a store that is down in this way.
    const partial = warnings.find((warning) => !warning.startsWith("PromQL info"));
    if (partial !== undefined) throw new Error(`the result may be incomplete: ${partial}`);
    return data.result.map(({ metric }) => metric);
}

/** The labels of each matching alert that is neither silenced nor inhibited. */
export async function activeAlerts(read: Read, matchers: readonly string[] = []): Promise<Labels[]> {
    const query = new URLSearchParams({ silenced: "false", inhibited: "false" });
    for (const matcher of matchers) query.append("filter", matcher);
    return parse(z.array(z.object({ labels })), await read(`/api/v2/alerts?${query}`)).map((alert) => alert.labels);
}

/** Alertmanager keeps alerts only in memory, so a drain empties it. @throws Error shortly after a restart since then */
export async function requireResentAlerts(read: Read, since: Date, now: Date): Promise<void> {
    // A proxy may hide the status, which includes the configuration.
    const started = await read("/api/v2/status")
        .then((body) => Date.parse(parse(z.object({ uptime: z.string() }), body).uptime))
        .catch(() => 0);
    if (started > Math.max(since.getTime(), now.getTime() - RESEND.milliseconds))
        throw new Error(`it has restarted within the last ${RESEND}, and may still lack alerts`);
}

/** The error does not quote the body, which may be a login page. */
function parse<T>(schema: z.ZodType<T>, body: string): T {
    const parsed = parseJson(schema, body);
    if (parsed === undefined) throw new Error("the response is not from the expected API; check the port and path");
    return parsed;
}
