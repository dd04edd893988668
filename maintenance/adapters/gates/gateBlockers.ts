import type { V1Pod } from "@kubernetes/client-node";
import { z } from "zod";
import { Duration } from "../../../model/duration";
import { type AlertServer, type GateSource, NEVER_BLOCKING } from "../../../model/gates";
import type { Clock } from "../../base/clock";
import type { Blocker, HealthReadings, Labels } from "../../ports/health";
import { selectorText } from "../../drain/objects/labelSelector";
import { parseJson } from "../../../model/attempt";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { readBody } from "../kubernetes/client/apiRequests";
import { listPages } from "../kubernetes/client/freshReads";
import { type Read, serverReaders } from "./alertServer";

/** Evaluates gates of every kind. @param timeout of each request */
export function gateBlockers(
    api: ApiCaller,
    clock: Clock,
    timeout: Duration,
    warn?: (line: string) => void,
): HealthReadings["blockers"] {
    const warned = new Set<string>();
    const warnOnce = (line: string): void => {
        if (!warned.has(line)) warn?.(line);
        warned.add(line);
    };
    const opened = clock.now();
    // Replicas do not share their alerts, and one that has just restarted has none.
    const onAnyReplica = async (server: AlertServer, query: (read: Read) => Promise<Labels[]>) =>
        blocking((await Promise.all((await serverReaders(api, server, timeout, warnOnce)).map(query))).flat());
    return ({ prometheus, alertmanager, pods = {} }) => {
        if (prometheus) return onAnyReplica(prometheus, (read) => querySeries(read, prometheus.query));
        if (!alertmanager) return unfinishedPods(api, pods);
        return onAnyReplica(alertmanager, async (read) => {
            const alerts = await activeAlerts(read, alertmanager.matchers);
            await requireResentAlerts(read, opened, clock.now());
            return alerts;
        });
    };
}

function blocking(series: readonly Labels[]): Blocker[] {
    return series
        .filter(({ alertname = "" }) => !NEVER_BLOCKING.includes(alertname))
        .map((labels) => {
            const { alertname, __name__: metric = "", ...others } = labels;
            const pairs = Object.entries(others).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
            return { name: alertname ? `alert ${alertname}` : `series ${metric}{${pairs.join()}}`, labels };
        });
}

async function unfinishedPods(
    api: ApiCaller,
    { namespace, selector = {} }: NonNullable<GateSource["pods"]>,
): Promise<Blocker[]> {
    const scope = namespace === undefined ? "/api/v1" : `/api/v1/namespaces/${namespace}`;
    // The list of a misspelled namespace would be empty.
    if (namespace !== undefined) await readBody(api, { path: scope });
    const query = {
        labelSelector: selectorText({ matchLabels: selector }),
        fieldSelector: "spec.nodeName!=,status.phase!=Succeeded,status.phase!=Failed",
    };
    return (await listPages<V1Pod>(api, { path: `${scope}/pods`, query })).map(({ metadata, spec }) => ({
        name: `pod ${metadata?.namespace}/${metadata?.name}`,
        node: spec?.nodeName ?? "",
    }));
}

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
async function querySeries(read: Read, query: string): Promise<Labels[]> {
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
async function activeAlerts(read: Read, matchers: readonly string[] = []): Promise<Labels[]> {
    const query = new URLSearchParams({ silenced: "false", inhibited: "false" });
    for (const matcher of matchers) query.append("filter", matcher);
    return parse(z.array(z.object({ labels })), await read(`/api/v2/alerts?${query}`)).map((alert) => alert.labels);
}

/** Alertmanager keeps alerts only in memory, so a drain empties it. @throws Error shortly after a restart since then */
async function requireResentAlerts(read: Read, since: Date, now: Date): Promise<void> {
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
