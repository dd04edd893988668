import type { V1Pod } from "@kubernetes/client-node";
import type { Duration } from "../../../model/duration";
import { type AlertServer, type GateSource, NEVER_BLOCKING } from "../../../model/gates";
import type { Clock } from "../../base/clock";
import type { Blocker, HealthReadings, Labels } from "../../ports/health";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { readBody } from "../kubernetes/client/apiRead";
import { selectorText } from "../../drain/objects/labelSelector";
import { listPages } from "../kubernetes/client/freshReads";
import { activeAlerts, querySeries, requireResentAlerts } from "./alerts";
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
