import { createSecureContext } from "node:tls";
import type { ClusterInventory } from "../../model/inventory";
import { trusting } from "../base/trust";
import { applicationsOf } from "./applications";
import { ingressTargets, type ProbePlan, parseEndpoint } from "./clusterTargets";
import { firstHandshake } from "./firstHandshake";
import { precheckTarget } from "./precheckTarget";
import { fixedLookup } from "./fixedLookup";
import { routeTarget } from "./routes/routeChoice";
import type { HttpTarget, HttpEndpoint } from "./target";

/**
 * The ingress targets, with their names resolved once, after a check of their certificates, protocols and responses.
 * @param timeout milliseconds
 * @throws ConfigError for an unknown name, a bad certificate, or a status that would fail every request
 */
export async function prepareIngress(
    inventory: ClusterInventory,
    plan: ProbePlan,
    timeout: number,
    warn: (line: string) => void,
): Promise<HttpTarget[]> {
    const secureContext = createSecureContext(trusting(plan.ingressCa));
    const prepared = async (endpoint: HttpEndpoint): Promise<HttpEndpoint> => {
        return { ...endpoint, secureContext, lookup: await fixedLookup(endpoint.host) };
    };
    const withHttp2 = new Set<string>();
    for (const application of applicationsOf(plan.ingressUrl, plan.ingressHost)) {
        const endpoint = parseEndpoint(application.url, application.host);
        // If the server is down, assume that it offers HTTP/2. The client falls back to HTTP/1.1 if it does not.
        if (endpoint.secure && (await firstHandshake(await prepared(endpoint), timeout)) !== false)
            withHttp2.add(JSON.stringify(application));
    }
    const planned = ingressTargets(inventory, plan, (application) => withHttp2.has(JSON.stringify(application)));
    const targets = await Promise.all(
        planned.map(async (target) => ({ ...target, endpoint: await prepared(target.endpoint) })),
    );
    const fresh = targets.filter(({ counted, connection }) => counted && connection === "new");
    for (const target of fresh) {
        const warning = await precheckTarget(target, timeout);
        if (warning !== undefined) warn(warning);
    }
    return [...targets, ...(plan.choice?.routes ?? []).map(routeTarget)];
}
