import type { KubernetesObject, V1Pod } from "@kubernetes/client-node";
import { ConfigError } from "../../model/configError";
import { isNode } from "../../model/hosts";
import { inService } from "../../model/inventory";
import type { Remedies } from "../../model/remedies";
import { suggestHost } from "../base/suggestHost";
import { manifestCopies } from "../checks/manifestCopies";
import { packageInstallation } from "../checks/packages";
import { remediesFor } from "../ports/distributions/distribution";
import { OUT_OF_SERVICE_TAINT } from "../ports/nodes";
import type { ReportedFinding } from "../report/statusShape";
import { type Cause, type Diagnosis, fromStatus, isIgnored, subjectOf, withoutSecrets } from "./diagnosis";
import type { Examination, Probes } from "./examination";
import { hostCause, OUT_OF_SERVICE } from "./hostRules";
import { type PodCause, podCause, refusalCause } from "./podRules";
import { dnsCause, dnsSubject, podsOf, serviceCause } from "./serviceRules";

const TAINT = OUT_OF_SERVICE_TAINT.key;

// Combines the rules for hosts, pods and Services into the findings of `quorate doctor`.

/** The object that the operator wants diagnosed. */
export interface Focus {
    readonly kind: string;
    readonly name: string;
    readonly namespace: string | undefined;
}

/** Checks of `quorate status` that report symptoms, whose causes the rules here look for. */
const SYMPTOMS = ["nodes", "pod-startup", "cluster-dns", "daemonsets", "deployments"];
/** Checks whose warnings threaten the next boot or change, and account for no present symptom. */
const LATENT = [packageInstallation.name, manifestCopies.name];
const LOG_LIMIT = 20;

/**
 * Every cause, from hosts up to Services; a symptom is listed under its cause. Secrets in quotes are redacted.
 * @param status the findings of `quorate status`
 * @throws ConfigError if the focus names nothing, or several things
 */
export async function diagnose(
    cluster: Examination,
    status: readonly ReportedFinding[],
    probes: Probes,
    focus?: Focus,
): Promise<Diagnosis[]> {
    const scope = focus && scopeOf(focus, cluster);
    const isWanted = (subject: string) => scope?.includes(subject) ?? true;
    const hosts = hostDiagnoses(cluster);
    const hostOf = (name: string | undefined) => hosts.find(({ subject }) => subject.split(" ")[1] === name);
    const problems = status.filter(({ severity, causedBy }) => severity === "problem" && causedBy === null);
    const unexplained = problems.filter(({ subject, host = subject }) => hostOf(host) === undefined);
    const platform = unexplained.filter(({ check }) => !SYMPTOMS.includes(check)).map(fromStatus);
    const symptoms = unexplained
        .filter(({ check, subject, host = subject }) => SYMPTOMS.includes(check) && isWanted(`node ${host}`))
        .map(fromStatus);
    const remedies = remediesFor(cluster.inventory);
    const shutdownOf = (pod: V1Pod) => nodeShutdownCause(pod, cluster);
    const pods = await podDiagnoses(cluster, { remedies, log: probes.log, scope, hostOf, shutdownOf });
    const dns = dnsCause(cluster);
    const services = await Promise.all(
        cluster.services.map(async (service) => {
            const subject = subjectOf("service", service);
            if (!isWanted(subject) || (dns && subject === dnsSubject(cluster))) return [];
            const cause = await serviceCause(service, cluster, probes, scope !== undefined);
            return cause && (scope || !isIgnored(service, cause)) ? [{ subject, ...cause, affects: [] }] : [];
        }),
    );
    const isSystem = ({ subject }: Diagnosis) => subject.startsWith("pod kube-system/");
    const found = [
        ...hosts.filter(({ subject, rule }) => scope?.includes(subject) ?? rule !== OUT_OF_SERVICE),
        ...platform,
        ...pods.filter(isSystem),
        ...(dns ? [{ subject: dnsSubject(cluster), ...dns, affects: [] }] : []),
        ...pods.filter((pod) => !isSystem(pod)),
        ...uncreatedPods(cluster, remedies).filter(
            ({ subject }) => !focus || (focus.kind === "service" && isExternal(subject, scope)),
        ),
        ...services.flat(),
    ];
    const latent = status
        .filter(({ check, subject }) => LATENT.includes(check) && isWanted(`host ${subject}`))
        .map(fromStatus);
    // A finding about a pod or a Service does not account for a missing Node.
    const others =
        found.length > 0
            ? symptoms.filter(({ rule }) => rule === "nodes")
            : [...symptoms, ...(cluster.apiError === "" ? [] : [apiDiagnosis(cluster)])];
    return [...found, ...others, ...latent].map(withoutSecrets);
}

function isExternal(subject: string, [service = ""]: readonly string[] = []): boolean {
    const namespaceOf = (text: string) => text.split(/[ /]/)[1];
    return namespaceOf(subject) === namespaceOf(service);
}

/** The subjects whose findings concern the focus: itself first, then its pods and their nodes. */
function scopeOf({ kind, name, namespace }: Focus, cluster: Examination): string[] {
    const refuse = (message: string) => new ConfigError("command line", [{ path: `${kind} ${name}`, message }]);
    if (kind === "node") {
        const names = cluster.inventory.hosts.map((host) => host.name);
        if (names.includes(name)) return [`node ${name}`, `host ${name}`];
        throw refuse(
            `is not a host of ${cluster.inventory.clusterName}; ${suggestHost(name, names) ?? "`quorate status` lists them"}`,
        );
    }
    // The cause of an API outage may be on any host.
    if (cluster.apiError !== "")
        return inService(cluster.inventory).hosts.flatMap((h) => [`node ${h.name}`, `host ${h.name}`]);
    const isMeant = ({ metadata }: KubernetesObject) =>
        metadata?.name === name && (namespace ?? metadata.namespace) === metadata.namespace;
    const services = kind === "service" ? cluster.services.filter(isMeant) : [];
    const pods = kind === "pod" ? cluster.pods.filter(isMeant) : services.flatMap((s) => podsOf(s, cluster.pods));
    const matches = kind === "pod" ? pods : services;
    if (matches.length > 1)
        throw refuse(
            `exists in ${matches.map(({ metadata }) => metadata?.namespace).join(", ")}; choose with --namespace`,
        );
    if (matches.length === 0 && `service ${namespace ?? "kube-system"}/${name}` !== dnsSubject(cluster))
        throw refuse(
            `does not exist${namespace ? ` in ${namespace}` : ""}; run \`quorate doctor\` to examine everything`,
        );
    return [
        ...services.map((service) => subjectOf("service", service)),
        ...pods.flatMap((pod) => [subjectOf("pod", pod), `node ${pod.spec?.nodeName}`]),
    ];
}

type MutableDiagnosis = Diagnosis & { readonly affects: string[] };

/** Failed DNS queries are often caused by another node, so they come last. */
function hostDiagnoses(cluster: Examination): MutableDiagnosis[] {
    const found = cluster.inventory.hosts.flatMap((host) => {
        const cause = hostCause(host, cluster);
        return cause ? [{ subject: `${isNode(host) ? "node" : "host"} ${host.name}`, ...cause, affects: [] }] : [];
    });
    const rank = ({ rule }: Diagnosis): number => ["pod-traffic-dropped", "services-unreachable"].indexOf(rule);
    return found.sort((a, b) => rank(a) - rank(b));
}

/** What is known besides the pods. Without access to the hosts, only the remedies are. */
interface PodContext extends Partial<Pick<Probes, "log">> {
    readonly remedies: Remedies;
    /** The subjects that the operator asked about. */
    readonly scope?: readonly string[] | undefined;
    readonly hostOf?: (name: string | undefined) => MutableDiagnosis | undefined;
    readonly shutdownOf?: (pod: V1Pod) => Cause | undefined;
}

/** The replicas of a workload that fail alike are one finding. Secrets are not redacted yet. */
export async function podDiagnoses(
    { pods, events, now }: Pick<Examination, "pods" | "events" | "now">,
    { remedies, log: readLog, scope, hostOf, shutdownOf }: PodContext,
): Promise<Diagnosis[]> {
    const eventsByUid = Map.groupBy(events, ({ involvedObject }) => involvedObject.uid ?? "");
    const ofClaims = events.filter(({ involvedObject }) => involvedObject.kind === "PersistentVolumeClaim");
    const claimEventsByNamespace = Map.groupBy(ofClaims, ({ involvedObject }) => involvedObject.namespace ?? "");
    const unhealthy = pods.flatMap((pod) => {
        const subject = subjectOf("pod", pod);
        if (scope?.includes(subject) === false) return [];
        const shutdown = shutdownOf?.(pod);
        const claimEvents = claimEventsByNamespace.get(pod.metadata?.namespace ?? "") ?? [];
        const cause: PodCause | undefined =
            shutdown ??
            podCause({ pod, events: eventsByUid.get(pod.metadata?.uid ?? "") ?? [], claimEvents, now, remedies });
        if (!cause || (!scope && isIgnored(pod, cause))) return [];
        // Group them by node, because one out-of-service taint releases all of a node's pods.
        if (shutdown) return [{ pod, subject, cause, group: pod.spec?.nodeName }];
        const host = hostOf?.(pod.spec?.nodeName);
        // These causes are independent of the node, so they are reported even if the node has a fault.
        if (host === undefined || ["finalizer", "start-error", "out-of-memory"].includes(cause.rule))
            return [{ pod, subject, cause, group: pod.metadata?.ownerReferences?.[0]?.uid }];
        host.affects.push(subject);
        return [];
    });
    const groups = Map.groupBy(unhealthy, ({ subject, cause, group }) => `${cause.rule} ${group ?? subject}`);
    const diagnoses = [...groups.values()].map(async ([first, ...others], index) => {
        if (first === undefined) return [];
        const { container, ...cause } = first.cause;
        const log = readLog && container !== undefined && index < LOG_LIMIT ? await readLog(first.pod, container) : [];
        const affects = others.map(({ subject }) => subject);
        return [{ subject: first.subject, ...cause, ...(log.length > 0 && { log }), affects }];
    });
    return (await Promise.all(diagnoses)).flat();
}

/** A quota, Pod Security or a webhook refuses a pod before it exists, so only its controller has an event. */
export function uncreatedPods(
    { events, workloads }: Pick<Examination, "events" | "workloads">,
    remedies: Remedies,
): Diagnosis[] {
    return workloads.flatMap((workload) => {
        const { kind, metadata, wanted, created } = workload;
        if (created >= wanted) return [];
        // An event can name any object, so a command takes the name from the workload.
        const event = events.find((each) => each.reason === "FailedCreate" && each.involvedObject.uid === metadata.uid);
        if (event === undefined) return [];
        return {
            subject: `${kind} ${metadata.namespace}/${metadata.name}`,
            ...refusalCause(workload, event.message ?? "", remedies),
            affects: [],
        };
    });
}

function apiDiagnosis({ apiError }: Examination): Diagnosis {
    const next = "check that the kubeconfig may list nodes, pods, Services, NetworkPolicies and events";
    return {
        subject: "Kubernetes",
        rule: "api",
        cause: "its objects cannot be read",
        evidence: [apiError],
        next,
        affects: [],
    };
}

/**
 * Diagnoses a terminating pod on an unresponsive host, whose name or volumes its replacement needs. The cause may also
 * be a network partition, in which case the out-of-service taint would start a second writer. Pure.
 */
function nodeShutdownCause({ metadata, spec }: V1Pod, { inventory, nodes, hosts }: Examination): Cause | undefined {
    const name = spec?.nodeName ?? "";
    if (metadata?.deletionTimestamp === undefined || typeof hosts[name] === "object") return undefined;
    const isStateful =
        metadata.ownerReferences?.some(({ kind }) => kind === "StatefulSet") ||
        spec?.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim);
    const node = nodes.find((each) => each.metadata?.name === name);
    const ready = node?.status?.conditions?.find(({ type }) => type === "Ready");
    if (!isStateful || ready?.status !== "Unknown" || node?.spec?.taints?.some(({ key }) => key === TAINT))
        return undefined;
    const host = inventory.hosts.find((each) => each.name === name);
    return {
        rule: "node-shutdown",
        cause: `it stays Terminating and can block its replacement, because ${name} cannot confirm that it has stopped`,
        evidence: [`${name} has Ready=Unknown, and no ${TAINT} taint`],
        next: host?.power
            ? `run \`quorate fence ${name}\`, which turns the host off and releases its pods, or \`quorate repair ${name}\`, which also returns it`
            : `turn ${name} off, then run \`quorate fence ${name} --is-off\`; on a running host that can corrupt data`,
    };
}
