import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { errorLine, RefusedError } from "../base/errors";
import { replaceFile } from "../base/replaceFile";
import { printable } from "../base/printable";
import type { MaintenanceCluster } from "../engine/session";
import { record } from "../engine/runDisplay";
import { applicationsOf } from "../probe/applications";
import { readEvents } from "../probe/maintenanceEvents";
import { choiceLines, NO_ROUTES, type RouteChoice, routeChoiceSchema } from "../probe/routes/routeChoice";
import type { OutageJudge, ServiceWatch } from "../probe/services/serviceWatch";
import { dataLine } from "../report/dataText";
import type { RunOptions } from "./options/runOptions";

/**
 * Chooses and prints what a run measures. A resumed run keeps the routes of its first attempt.
 * @param folder the run's directory; undefined for a dry run
 */
export async function routesOfRun(
    cluster: MaintenanceCluster,
    { probeIngress, probeIngressHost }: Pick<RunOptions, "probeIngress" | "probeIngressHost">,
    write: (text: string) => unknown,
    folder?: string,
): Promise<RouteChoice> {
    const named = applicationsOf(probeIngress, probeIngressHost);
    const path = folder === undefined ? undefined : join(folder, "routes.json");
    const choice = (await cluster.chooseRoutes?.({ named, earlier: storedChoice(path) })) ?? NO_ROUTES;
    if (named.length > 0) return choice;
    for (const line of choiceLines(choice)) write(`quorate: the run ${printable(line)}\n`);
    try {
        if (path !== undefined && choice.routes.length > 0) replaceFile(path, JSON.stringify(choice));
    } catch (error) {
        write(`quorate: warning: a resumed run would choose its routes again: ${errorLine(error)}\n`);
    }
    return choice;
}

/** Starts the watch of a run's Services. Its outages go into the run's events, for the prober and for a resumed run. */
export async function servicesOfRun(
    cluster: MaintenanceCluster,
    { routes, behindUrls = [] }: RouteChoice,
    folder: string,
    judge: OutageJudge = { causeOf: () => undefined },
): Promise<ServiceWatch | undefined> {
    return cluster.watchServices?.({
        judge,
        earlier: readEvents(join(folder, "events.ndjson")).outages ?? [],
        measured: [...routes, ...behindUrls].flatMap((each) => (each ? [each.service, each.controller ?? ""] : [])),
        record: (outage) => record(folder, "events.ndjson", dataLine({ time: Date.now(), outage }, "json")),
    });
}

/** Without the paths that are not known to be harmless; undefined for a run that has stored none. @throws RefusedError */
function storedChoice(path: string | undefined): RouteChoice | undefined {
    if (path === undefined || !existsSync(path)) return undefined;
    try {
        const { routes, unmeasured } = routeChoiceSchema.parse(JSON.parse(readFileSync(path, "utf8")));
        const unsafe = routes.filter((route) => route.namespaces !== undefined && route.path !== "/");
        const reasons = unsafe.map((route) => `Service ${route.service} (a request for ${route.path} may start work)`);
        return { routes: routes.filter((route) => !unsafe.includes(route)), unmeasured: [...unmeasured, ...reasons] };
    } catch (error) {
        const next = "check your applications, because a new choice leaves out any that is down; then delete the file";
        throw new RefusedError("resume", [`${path} cannot be read (${errorLine(error)})`], next);
    }
}
