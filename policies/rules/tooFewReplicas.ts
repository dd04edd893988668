import { backendsOf } from "../graph/ingress";
import { type Counted, countedOf, replicaTotals } from "../graph/replicas";
import { type GraphResource, kindOf, unknownIn } from "../graph/resource";
import { specSurgeObstacle, startsReplacementFirst, stateOf, usesRecreate } from "../graph/rollouts";
import { isService, selectionsOf } from "../graph/selectors";
import { hasHostPort, isForClients } from "../graph/traffic";
import { at, hasUnknown } from "../graph/value";
import { type PodSource, isOperated } from "../graph/workloads";
import { type Consequence, type Finding, UNKNOWN_VALUES, violation } from "./finding";

/** What a drain does to a workload with one pod. */
export const ONLY_POD_MOVES: Consequence = { effect: "down", heading: "Down while its only ready pod moves" };

/** What a run does for a Deployment's only pod. */
export const MOVES_FIRST = "starts the replacement first";

/** What a run does for several replicas on one node. */
export const MOVES_IN_TURN = "starts replacements first where it can, or evicts its pods one at a time";

/** A workload with too few replicas, or with an unknown number. */
export interface Short {
    readonly workload: Counted;
    /** The Ingress or route whose Service has too few pods in all. Not for the strategy Recreate, which is deliberate. */
    readonly route: GraphResource | undefined;
    /** Its Services have enough pods of other workloads, as for a canary. */
    readonly isShared: boolean;
    /** Whether a Service selects it. */
    readonly isSelected: boolean;
    /** Whether anything but a scraper can reach it. */
    readonly hasClients: boolean;
    /** Why it may have such a route after all, as the reason for a skip. */
    readonly routeDoubt: string | undefined;
}

/** The workloads with fewer replicas than this. */
export function shortOfReplicas(resources: readonly GraphResource[], minimum: number): readonly Short[] {
    const workloads = countedOf(resources).filter(({ resource }) => !isOperated(resource));
    const selections = selectionsOf(resources.filter(isService), workloads);
    const [backends, totalOf] = [backendsOf(resources), replicaTotals()];
    return workloads
        .filter(({ least }) => least === undefined || (least > 0 && least < minimum))
        .map((workload) => {
            const { sure, maybe } = selections.selectorsOf(workload);
            const services = [...sure].map((service) => {
                const routes = backends.selectorsOf(service);
                const [backend] = routes.sure;
                const total = totalOf(selections.targetsOf(service)).least(workload);
                return { route: backend?.route, vague: routes.maybe?.route, total };
            });
            const spec = at(workload.resource.properties, "spec");
            const thin = services.filter(({ total }) => total !== undefined && total < minimum);
            const isOpen = hasUnknown(at(spec, "strategy")) || services.some(({ total }) => total === undefined);
            const vague = thin.find((each) => each.vague)?.vague ?? maybe;
            const isDeliberate = usesRecreate(spec) || hasUnknown(at(spec, "strategy"));
            return {
                workload,
                route: isDeliberate ? undefined : thin.find((each) => each.route)?.route,
                isSelected: services.length > 0,
                hasClients: [...sure].some((service) => isForClients(service, workload)) || hasHostPort(workload),
                isShared: thin.length === 0 && services.some(({ total }) => total !== undefined),
                routeDoubt: isOpen ? UNKNOWN_VALUES : vague && unknownIn(vague),
            };
        });
}

/** Why the number of replicas is unknown. */
export function uncounted({ scaler }: Counted): string {
    return scaler === undefined ? UNKNOWN_VALUES : `${kindOf(scaler)} ${scaler.name} may set its replicas`;
}

/** More replicas of a database or of anything with a volume would be separate instances, or corrupt the data. */
export function singleReplicaFix(workload: PodSource, minimum: number): string {
    const state = stateOf(workload);
    if (state === "kept") return "do not just add replicas: set up replication, or plan an outage";
    const proviso = state === "possible" ? " and keeps no data in an emptyDir" : "";
    return `write ${minimum} or more replicas, if the application supports that${proviso}`;
}

/** The finding for a workload with too few replicas. On a cluster, its effect follows where its pods can run. */
export function tooFew(workload: Counted, detail: string, minimum: number, hasClients: boolean): Finding {
    const { resource, least } = workload;
    const pods = resource.live?.pods;
    const isDown = pods?.some(({ serves, isLast, bound }) => serves && isLast && !bound) ?? least === 1;
    const spec = at(resource.properties, "spec");
    const isRolling = kindOf(resource) === "Deployment" && !usesRecreate(spec);
    const obstacle =
        isDown && isRolling && (pods?.find((pod) => pod.surgeObstacle)?.surgeObstacle ?? specSurgeObstacle(spec));
    const found = obstacle ? `${detail}, and cannot surge, because it ${obstacle}` : detail;
    return violation(resource, found, singleReplicaFix(workload, minimum), {
        consequence: isDown ? undefined : { effect: "risk", heading: "Has too few replicas" },
        handled: isDown && startsReplacementFirst(workload, hasClients) ? MOVES_FIRST : undefined,
    });
}
