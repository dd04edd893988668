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
import { podsIn, SURGED_NOTE } from "../phases/pods/evictedPods";
import type { RunSettings } from "../phases/runSettings";
import { orEmpty } from "../ports/apiErrors";
import type { EvictedPod } from "../ports/pods";
import { namespaceOf, type ServiceOutage } from "../probe/services/outages";
import { ReadyPods } from "../probe/services/readyPods";
import type { OutageJudge } from "../probe/services/serviceWatch";
import { recordedWorkloads } from "./awaitWorkloads";
import type { PlannedRun } from "./preflight/check";

// Which Services a plan announces to be without a pod, and which outages are the run's.

/**
 * The Services that a plan may leave without a ready pod, and the workloads whose eviction is an outage. Also the plan's
 * lines for those that no other line explains.
 */
export async function announcedServices(run: PlannedRun): Promise<{ announced: string[]; lines: string[] }> {
    const tracked = new ReadyPods(run.inventory);
    tracked.replace(await orEmpty(run.ports.reads.list("discovery.k8s.io/v1/endpointslices")));
    const [down, hosts] = [podsOfDownWorkloads(run), new Set(plannedHosts(run.plan))];
    const uids = new Set(down.map(({ uid }) => uid));
    // Such as the Service of a database's primary, or of one member of a StatefulSet.
    const single = tracked.ready
        .filter(([, pods]) => pods.length === 1 && pods.every(({ host = "", id }) => hosts.has(host) && !uids.has(id)))
        .map(([service]) => service);
    const line = `Services with a single pod, which may have none during its host's turn: ${shortList(single)}`;
    return { announced: [...new Set(down.map(ownerKey)), ...single], lines: single.length === 0 ? [] : [line] };
}

function podsOfDownWorkloads(run: PlannedRun): PlannedRun["facts"]["pods"] {
    if (!run.drains) return [];
    const down = impactOf(run.facts, drainedHosts(run.plan)).filter(({ effect }) => effect === "down");
    const keys = new Set(down.map(({ namespace, workload }) => ownerKey({ namespace, owner: workload })));
    const consent = consentOf(run);
    return run.facts.pods.filter((pod) => keys.has(ownerKey(pod)) || isForced(consent, pod));
}

/** Judges outages by the run's journal, which has a host before it is changed, and a pod before it is evicted. */
export function outageJudge(run: PlanRun): OutageJudge {
    const { journal, ports, settings } = run;
    const announced = new Set((settings as RunSettings).announced);
    return {
        causeOf(service, lost) {
            const isAway = hostsIn(journal.entries, ["away", "back"]).includes(lost.host ?? "");
            if (!isAway && !evictedPod(run, lost)) return undefined;
            // A pod that is replaced first is announced to be down only if that fails, and it is evicted all the same.
            const evicted = evictedPod(run, lost, SURGED_NOTE);
            const isListed = announced.has(service) || (evicted !== undefined && announced.has(ownerKey(evicted)));
            return isListed || currentOutages(run, journal.entries).length > 0 ? "announced" : "unannounced";
        },
        isLasting: (lost) => isLasting(run, evictedPod(run, lost)),
        async isWanted(outage, isNew) {
            const evicted = evictedPod(run, outage);
            if (evicted)
                return kindToAwait(evicted.owner) === undefined || (await wantedPods(ports.reads, evicted)) > 0;
            // A node's shutdown ends its pods too, so only a node that is ready shows that someone else has done it.
            if (!isNew || outage.pod === undefined) return true;
            const pod = await ports.reads.read("v1/pods", outage.pod, namespaceOf(outage.service));
            const hasFinished = pod !== undefined && isFinished(pod) && pod.spec?.restartPolicy !== "Always";
            const isRemoved = pod === undefined || pod.metadata?.deletionTimestamp !== undefined || hasFinished;
            return !isRemoved || !(await ports.nodes.node(outage.host ?? ""))?.ready;
        },
        deadlineOf: (outage, since) => deadlineOf(run, outage, since),
    };
}

function evictedPod(
    { journal }: PlanRun,
    { host, uid }: Pick<ServiceOutage, "host" | "uid">,
    exceptNote?: string,
): EvictedPod | undefined {
    const notes = journal.entries.filter((entry) => entry.kind === "note").filter((note) => note.host === host);
    return notes.flatMap((note) => (note.key === exceptNote ? [] : podsIn(note))).find((pod) => uid && pod.uid === uid);
}

function isLasting(run: PlanRun, evicted: EvictedPod | undefined): boolean {
    return evicted !== undefined && (!isServingOwner(evicted.owner) || isForced(consentOf(run), evicted));
}

/** When the run's own wait for the workload would time out; undefined if it expects no replacement now. */
async function deadlineOf(run: PlanRun, outage: ServiceOutage, since: number): Promise<number | undefined> {
    const { policy, deadlines } = run.settings;
    const evicted = evictedPod(run, outage);
    if (isLasting(run, evicted) || (policy !== "block" && hostsLeft(run).length > 0)) return undefined;
    const isBound = (pod: EvictedPod): boolean =>
        recordedWorkloads(run).some(
            ({ host, record }) =>
                host === outage.host &&
                ownerKey(record) === ownerKey(pod) &&
                (record.bound.length > 0 || record.waitsForNode),
        );
    if (evicted && !isBound(evicted)) return outage.start + deadlines.drain.milliseconds;
    const node = await run.ports.nodes.node(outage.host ?? "").catch(() => undefined);
    return node?.cordoned ? undefined : since + (deadlines.health ?? HEALTH_TIMEOUT).milliseconds;
}
