import type { Duration } from "../../../model/duration";
import { type ClusterInventory, type InventoryHost, inventoryHosts } from "../../../model/inventory";
import type { Remedies } from "../../../model/remedies";
import { profileOf } from "../../../steps/hostProfile";
import { findingsOf, withSeverity } from "../../base/check";
import { workerSteps } from "../../checks/disruption/batches";
import { evaluate, reasons } from "../../checks/evaluate";
import { renewalGate } from "../../checks/expiredWorkers";
import { certifiedHosts } from "../../checks/facts/topology";
import { withReady } from "../../checks/nodesReady";
import { knownFaults, waitsCanEnd } from "../../drain/checks/faults";
import { plannedHosts, type PlanStep, type RunPlan } from "../../engine/plan";
import type { BatchLimit } from "../../ports/batchLimit";
import {
    API_SERVING_CERTIFICATE,
    type CertificateFacts,
    expiresBy,
    type HostCertificates,
    isAmong,
    isRenewable,
    renewerOf,
} from "../../ports/certificates";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import { remediesFor } from "../../ports/distributions/distribution";
import type { Planned } from "../../rolling/preflight/check";
import { oneByOne } from "../../rolling/rolling";
import { zoneByZone } from "../../rolling/zoneByZone";

/** The facts that a renewal is planned from. */
export interface CertsFacts extends DisruptionFacts {
    readonly certificates: HostCertificates;
}

/** Selects the hosts whose certificates are renewed. */
export interface CertsSelection {
    /** Empty: all. */
    readonly hosts: readonly string[];
    /** Only hosts with a certificate that expires within this time; undefined means all. */
    readonly within: Duration | undefined;
}

export interface CertsOptions {
    readonly selection: CertsSelection;
    /** By default one at a time. */
    readonly maxParallelWorkers?: BatchLimit;
    readonly now: Date;
    readonly runId: string;
}

/**
 * Plans a renewal: etcd hosts and control planes with the etcd leader last (TRAPS 3), then batches of workers,
 * whose kubelet certificates the control planes sign, then load balancers that terminate TLS. The findings include
 * those of the health checks, which tolerate what a renewal fixes. Pure.
 */
export function planCerts(facts: CertsFacts, options: CertsOptions): Planned<RunPlan> {
    const { hosts, within } = options.selection;
    const selected = certifiedHosts(facts.inventory).filter(({ name }) => hosts.length === 0 || hosts.includes(name));
    const unread = selected.flatMap(({ name }) => {
        const found = facts.certificates[name] ?? "they were not asked for";
        // The health checks report an unreachable host.
        return typeof found === "string" && !Object.hasOwn(facts.unreachable, name)
            ? [`the certificates of ${name} cannot be read (${found}): bring it back`]
            : [];
    });
    const isDue = (host: InventoryHost): boolean => {
        const found = facts.certificates[host.name];
        if (isAllUnmanaged(host, facts.certificates)) return false;
        if (within === undefined || typeof found !== "object") return true;
        return expiresBy(found, new Date(options.now.getTime() + within.milliseconds));
    };
    const steps = ordered(selected.filter(isDue), facts, options);
    const only = onlyControlPlane(facts.inventory);
    const gate = renewalGate(facts, facts.certificates, options.now);
    const found = steps.flatMap(({ hosts }) => {
        const view = { ...withReady(facts, hosts), runId: options.runId, allowsDowntime: true };
        return [
            ...evaluate(gate, { ...view, goingDown: hosts.filter((name) => name !== only) }),
            ...evaluate([waitsCanEnd], { ...view, goingDown: hosts }),
        ];
    });
    const problems = [...findingsOf("problem", unread), ...withSeverity("problem", found)];
    const skipped = selected
        .filter((host) => !isDue(host))
        .map((host) => ({
            host: host.name,
            why: isAllUnmanaged(host, facts.certificates)
                ? "another tool manages its certificates"
                : "none of its certificates expires so soon",
        }));
    const known = reasons([knownFaults], { ...facts, runId: options.runId, goingDown: plannedHosts({ steps }) });
    return {
        plan: { steps, skipped },
        findings: [
            ...findingsOf("problem", externalCaProblems(selected, facts.certificates)),
            ...problems,
            ...findingsOf("problem", problems.length > 0 ? renewExpiredFirstAdvice(steps, facts, options) : []),
            ...findingsOf("warning", [
                ...known,
                ...etcdWarnings(remediesFor(facts.inventory), selected, facts.certificates),
            ]),
        ],
    };
}

/** Advises renewing the hosts with expired certificates first, because they may be why the health checks fail. */
function renewExpiredFirstAdvice(
    steps: readonly PlanStep[],
    { certificates }: CertsFacts,
    { now }: CertsOptions,
): string[] {
    const hosts = steps.flatMap((step) => step.hosts);
    const ended = hosts.filter((host) => {
        const found = certificates[host];
        return Array.isArray(found) && expiresBy(found, now);
    });
    if (ended.length === 0 || ended.length === hosts.length) return [];
    const options = ended.map((host) => `--host ${host}`).join(" ");
    return [
        `certificates of ${ended.join(", ")} have expired, which may be the cause: run \`quorate certs renew ${options}\` first`,
    ];
}

/** The name of the cluster's control plane, if it has only one. */
export function onlyControlPlane(inventory: ClusterInventory): string | undefined {
    const [first, ...others] = inventoryHosts(inventory, "control-plane");
    return others.length === 0 ? first?.name : undefined;
}

function ordered(hosts: readonly InventoryHost[], facts: DisruptionFacts, options: CertsOptions): PlanStep[] {
    const { maxParallelWorkers = 1, runId } = options;
    const workers = plannedHosts({ steps: oneByOne(hosts, "worker", facts) });
    const batched = workerSteps(workers, facts, { maxParallelWorkers, runId, isInPlace: true });
    return (["etcd", "control-plane", "worker", "load-balancer"] as const).flatMap((role) =>
        zoneByZone(role === "worker" ? batched : oneByOne(hosts, role, facts), facts),
    );
}

/** The names of the hosts that have such an unmanaged certificate, as a list; empty if there are none. */
function hostsWithUnmanaged(
    hosts: readonly InventoryHost[],
    found: HostCertificates,
    isMeant: (path: string) => boolean,
): string {
    const matches = ({ path, isUnmanaged }: CertificateFacts) => isUnmanaged === true && isMeant(path);
    const has = (certificates: HostCertificates[string] = []) =>
        Array.isArray(certificates) && certificates.some(matches);
    return hosts.flatMap(({ name }) => (has(found[name]) ? name : [])).join(", ");
}

/** Why no renewal starts if a control plane lacks the key of a CA. */
function externalCaProblems(hosts: readonly InventoryHost[], found: HostCertificates): string[] {
    const controlPlanes = hosts.filter(({ role }) => role === "control-plane");
    const names = hostsWithUnmanaged(controlPlanes, found, (path) => isAmong([API_SERVING_CERTIFICATE], path));
    if (names === "") return [];
    return [
        `ca.key or front-proxy-ca.key is missing on ${names}, so an external CA must sign: create the requests with \`kubeadm certs generate-csr\`, install the signed certificates, then restart the servers with \`quorate reboot\``,
    ];
}

/** Whether a renewal has nothing to do on this host, as on one of another installer's external etcd. */
function isAllUnmanaged(host: InventoryHost, found: HostCertificates): boolean {
    const certificates = found[host.name];
    if (profileOf(host).hasManagedPki) return false;
    return host.role === "etcd" || (typeof certificates === "object" && !certificates.some(isRenewable));
}

/** Warns about the hosts whose etcd certificates are not renewed. */
function etcdWarnings(remedies: Remedies, hosts: readonly InventoryHost[], found: HostCertificates): string[] {
    const names = hostsWithUnmanaged(
        hosts,
        found,
        (path) => path.includes("etcd") && renewerOf(path) !== "not renewable",
    );
    return names === "" ? [] : [`etcd's certificates on ${names} are not renewed; ${remedies.renewEtcdCertificates}`];
}
