import {
    type CertificateFacts,
    daysLeft,
    isAmong,
    KUBECONFIG,
    NEEDED_TO_SERVE,
    renewerOf,
} from "../../ports/certificates";
import { apiServerPort } from "./topology";
import { valueOf } from "./queryResult";
import type { Observation } from "./clusterFacts";

/** The names under which certificates are listed: every host, and the operator's kubeconfig. */
export function certificateHolders({ inventory }: Observation): string[] {
    return [...inventory.hosts.map(({ name }) => name), KUBECONFIG];
}

/** Hosts that cannot serve until their certificates are renewed. Empty once a CA has expired, which no renewal fixes. */
export function expiredHosts(observation: Observation): string[] {
    const expired = observation.inventory.hosts.flatMap(({ name, role }) =>
        certificatesOf(observation, name)
            .filter(({ notAfter }) => notAfter <= observation.facts.observedAt)
            .map(({ path, isUnmanaged }) => ({
                name,
                path,
                isNeeded: isUnmanaged !== true && (role === "load-balancer" || isAmong(NEEDED_TO_SERVE, path)),
            })),
    );
    if (expired.some(({ path }) => renewerOf(path) === "not renewable")) return [];
    return [...new Set(expired.filter(({ isNeeded }) => isNeeded).map(({ name }) => name))];
}

/** A certificate of one host, and its remaining validity. */
export interface CertificateExpiry extends Pick<CertificateFacts, "isUnmanaged"> {
    readonly host: string;
    readonly path: string;
    readonly notAfter: Date;
    /** Whole days, rounded down; negative once expired. */
    readonly daysLeft: number;
}

/** A host's certificates, the first to expire first. The one that its API server presents is listed by its URL. */
export function certificatesOf({ inventory, facts }: Observation, host: string): CertificateExpiry[] {
    const files = valueOf(facts.certificates[host]) ?? [];
    const presented = valueOf(facts.apiServers.direct[host])?.certificateNotAfter;
    const address = inventory.hosts.find(({ name }) => name === host)?.address;
    const served: Omit<CertificateFacts, "serial">[] = presented
        ? [{ path: `https://${address}:${apiServerPort(inventory, host)}`, notAfter: presented }]
        : [];
    return [...files, ...served]
        .map(({ path, notAfter, isUnmanaged }) => ({
            host,
            path,
            ...(isUnmanaged === true && { isUnmanaged }),
            notAfter,
            daysLeft: daysLeft({ notAfter }, facts.observedAt),
        }))
        .sort((a, b) => a.notAfter.getTime() - b.notAfter.getTime());
}
