import { HEALTH_TIMEOUT } from "../../model/resourceChecks";
import { shortList } from "../base/shortList";
import { isForced } from "../drain/checks/forced";
import { impactOf } from "../drain/checks/impact";
import { consentOf } from "../drain/checks/losses";
import { isServingOwner, kindToAwait, ownerKey, wantedPods } from "../drain/objects/podOwners";
import { isFinished } from "../drain/objects/podView";
import type { PlanRun } from "../engine/action";
import { hostsIn } from "../engine/journal/runState";
import { drainedHosts, plannedHosts } from "../engine/plan";
import { currentOutages } from "../engine/plannedOutages";
import { hostsLeft } from "../engine/runPlan";
import { podsIn } from "../phases/pods/evictedPods";
import type { RunSettings } from "../phases/runSettings";
import type { EvictedPod } from "../ports/pods";
import { namespaceOf, type ServiceOutage } from "../probe/services/outages";
import { ReadyPods, type ServiceEndpoint } from "../probe/services/readyPods";
import type { OutageJudge } from "../probe/services/serviceWatch";
import { recordedWorkloads } from "./awaitWorkloads";
import type { PlannedRun } from "./preflight/check";

// Which Services a plan announces to be without a pod, and which outages are the run's.

/** The Services that a plan may leave without a ready pod, and the plan's lines for those that no other line explains. */
export async function announcedServices(run: PlannedRun): Promise<{ services: string[]; lines: string[] }> {
    const tracked = new ReadyPods(run.inventory);
    tracked.replace(await run.ports.reads.list("discovery.k8s.io/v1/endpointslices").catch(() => []));
    const [down, hosts] = [podsOfDownWorkloads(run), new Set(plannedHosts(run.plan))];
    const isDown = ({ id }: ServiceEndpoint): boolean => down.has(id);
    const served = tracked.ready.filter(([, pods]) => pods.length > 0);
    const explained = served.filter(([, pods]) => pods.every(isDown)).map(([service]) => service);
    // Such as the Service of a database's primary, or of one member of a StatefulSet.
    const single = served
        .filter(([, pods]) => pods.length === 1 && pods.every((pod) => hosts.has(pod.host ?? "") && !isDown(pod)))
        .map(([service]) => service);
    const line = `Services with a single pod, which may have none during its host's turn: ${shortList(single)}`;
    return { services: [...explained, ...single], lines: single.length === 0 ? [] : [line] };
}

/** The UIDs of the pods whose eviction is an outage. One that is replaced first is down only if that fails. */
function podsOfDownWorkloads(run: PlannedRun): ReadonlySet<string> {
    if (!run.drains) return new Set();
    const down = impactOf(run.facts, drainedHosts(run.plan)).filter(({ effect }) => effect === "down");
    const keys = new Set(down.map(({ namespace, workload }) => ownerKey({ namespace, owner: workload })));
    const consent = consentOf(run);
    const pods = run.facts.pods.filter((pod) => keys.has(ownerKey(pod)) || isForced(consent, pod));
    return new Set(pods.map(({ uid }) => uid));
}

/** Judges outages by the run's journal, which has a host before it is changed, and a pod before it is evicted. */
export function outageJudge(run: PlanRun): OutageJudge {
    const { journal, ports, settings } = run;
    const announced = new Set((settings as RunSettings).announced);
    return {
        causeOf(service, lost) {
            const evicted = evictedPod(run, lost);
            if (!evicted && !hostsIn(journal.entries, ["away", "back"]).includes(lost.host ?? "")) return undefined;
            const isListed = announced.has(service) || (evicted !== undefined && announced.has(ownerKey(evicted)));
            return isListed || currentOutages(run, journal.entries).length > 0 ? "announced" : "unannounced";
        },
        async isWanted(outage) {
            const evicted = evictedPod(run, outage);
            if (evicted)
                return kindToAwait(evicted.owner) === undefined || (await wantedPods(ports.reads, evicted)) > 0;
            if (outage.pod === undefined) return true;
            const pod = await ports.reads.read("v1/pods", outage.pod, namespaceOf(outage.service));
            return pod !== undefined && !isFinished(pod) && pod.metadata?.deletionTimestamp === undefined;
        },
        deadlineOf: (outage, since) => deadlineOf(run, outage, since),
    };
}

function evictedPod({ journal }: PlanRun, { host, uid }: Pick<ServiceOutage, "host" | "uid">): EvictedPod | undefined {
    const notes = journal.entries.filter((entry) => entry.kind === "note").filter((note) => note.host === host);
    return uid === undefined ? undefined : notes.flatMap(podsIn).find((pod) => pod.uid === uid);
}

/** When the run's own wait for the workload would time out; undefined if it expects no replacement now. */
async function deadlineOf(run: PlanRun, outage: ServiceOutage, since: number): Promise<number | undefined> {
    const { policy, deadlines } = run.settings;
    const evicted = evictedPod(run, outage);
    if (evicted === undefined || !isServingOwner(evicted.owner) || isForced(consentOf(run), evicted)) return undefined;
    if (policy !== "block" && hostsLeft(run).length > 0) return undefined;
    const isBound = recordedWorkloads(run).some(
        ({ host, record }) =>
            host === outage.host &&
            ownerKey(record) === ownerKey(evicted) &&
            (record.bound.length > 0 || record.waitsForNode),
    );
    if (!isBound) return outage.start + deadlines.drain.milliseconds;
    const node = await run.ports.nodes.node(outage.host ?? "").catch(() => undefined);
    return node?.cordoned ? undefined : since + (deadlines.health ?? HEALTH_TIMEOUT).milliseconds;
}
