import type { V1Pod, V1Service, V1ServicePort } from "@kubernetes/client-node";
import { hasOwnCni } from "../../model/cluster/network";
import { dnsServiceName } from "../../model/inventory";
import { IGNORE_ANNOTATION } from "../../policies/rules/exemptions";
import { labelTest } from "../drain/objects/labelSelector";
import { isReady } from "../drain/objects/podView";
import { remediesFor } from "../ports/distributions/distribution";
import { type Cause, kubectl, subjectOf } from "./diagnosis";
import type { Examination, Probes } from "./examination";
import { dnsFailsEverywhere } from "./hostRules";

/** The pods behind a Service that have not finished; none for a Service without a selector. */
export function podsOf({ metadata, spec }: V1Service, pods: readonly V1Pod[]): V1Pod[] {
    if (Object.keys(spec?.selector ?? {}).length === 0) return [];
    const selects = labelTest({ matchLabels: spec?.selector ?? {} });
    return pods.filter(
        (pod) =>
            pod.metadata?.namespace === metadata?.namespace &&
            !["Succeeded", "Failed"].includes(pod.status?.phase ?? "") &&
            selects(pod.metadata?.labels ?? {}),
    );
}

/**
 * Why a Service refuses connections although its pods are healthy.
 * @param isNamed the operator suspects it: every port is tried, and what is usually intended, such as a NetworkPolicy, is reported
 */
export async function serviceCause(
    service: V1Service,
    cluster: Examination,
    probes: Probes,
    isNamed: boolean,
): Promise<Cause | undefined> {
    const selector = Object.entries(service.spec?.selector ?? {}).map(([key, value]) => `${key}=${value}`);
    if (selector.length === 0 || service.spec?.type === "ExternalName") return undefined;
    const pods = podsOf(service, cluster.pods);
    if (pods.length === 0) {
        if (!isNamed && isScaledToZero(service, cluster)) return undefined;
        return {
            rule: "selector",
            cause: "its selector matches no pod",
            evidence: [`selector: ${selector.join(",")}`],
            next:
                `correct the selector, or scale the workload up; run ${kubectl(service, "get pods --show-labels")}. ` +
                `If this is intended, run ${kubectl(service, `annotate service ${service.metadata?.name} ${IGNORE_ANNOTATION}=selector,selector-matches`)}`,
        };
    }
    for (const port of service.spec?.ports ?? []) {
        const cause = await portCause(service, port, pods, isNamed ? "all" : "undeclared", probes);
        if (cause !== undefined) return cause;
    }
    return isNamed ? policyCause(service, pods, cluster) : undefined;
}

function isScaledToZero({ metadata, spec }: V1Service, { workloads }: Examination): boolean {
    const selects = labelTest({ matchLabels: spec?.selector ?? {} });
    const own = workloads.filter((each) => each.metadata.namespace === metadata?.namespace && selects(each.podLabels));
    return own.length > 0 && own.every(({ wanted }) => wanted === 0);
}

async function portCause(
    service: V1Service,
    { port, targetPort = port, protocol = "TCP" }: V1ServicePort,
    pods: readonly V1Pod[],
    tried: "all" | "undeclared",
    probes: Probes,
): Promise<Cause | undefined> {
    const portsOf = ({ spec }: V1Pod) =>
        [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].flatMap(({ ports = [] }) => ports);
    const declared = pods.flatMap(portsOf);
    const match = declared.find(({ name, containerPort }) => [name, containerPort].includes(targetPort));
    const listed = [
        ...new Set(declared.map(({ name, containerPort }) => `${containerPort}${name ? ` (${name})` : ""}`)),
    ];
    const evidence = [
        `port ${port} has the targetPort ${targetPort}; the pods declare ${listed.join(", ") || "no port"}`,
    ];
    const next = `correct the targetPort or the address that the pods listen on; run ${kubectl(service, `edit service ${service.metadata?.name}`)}`;
    const number = typeof targetPort === "number" ? targetPort : match?.containerPort;
    if (number === undefined)
        return { rule: "target-port", cause: `no pod has a port named ${targetPort}`, evidence, next };
    // Declaring a port is optional, so only a connection attempt shows whether a pod listens.
    const pod = pods.find(isReady);
    const [node, address] = [pod?.spec?.nodeName, pod?.status?.podIP];
    if (protocol !== "TCP" || (match && tried !== "all") || !pod || !node || !address) return undefined;
    if (!(await probes.refuses(node, address, number))) return undefined;
    const refused = `${subjectOf("pod", pod)} refuses a connection from ${node} to ${address}:${number}`;
    return {
        rule: "target-port",
        cause: `its pods do not listen on port ${number}`,
        evidence: [...evidence, refused],
        next,
    };
}

/** Policies add up, so the pods are cut off only if none of theirs allows anything. */
function policyCause(service: V1Service, pods: readonly V1Pod[], { networkPolicies }: Examination): Cause | undefined {
    const policies = networkPolicies.filter(
        ({ metadata, spec }) =>
            metadata?.namespace === service.metadata?.namespace &&
            spec?.policyTypes?.includes("Ingress") &&
            pods.some((pod) => labelTest(spec.podSelector ?? {})(pod.metadata?.labels ?? {})),
    );
    if (policies.length === 0 || policies.some(({ spec }) => (spec?.ingress ?? []).length > 0)) return undefined;
    return {
        rule: "network-policy",
        cause: "a NetworkPolicy denies all traffic to its pods",
        evidence: policies.map(
            ({ metadata }) => `NetworkPolicy ${metadata?.name} selects them and has no ingress rule`,
        ),
        next: `add a policy that allows the clients; run ${kubectl(service, "describe networkpolicy")}`,
    };
}

/** Why no node resolves a name. Unready CoreDNS pods have diagnoses of their own. Pure. */
export function dnsCause(cluster: Examination): Cause | undefined {
    const service = cluster.services.find((each) => subjectOf("service", each) === dnsSubject(cluster));
    const name = `kube-system/${dnsServiceName(cluster.inventory)}`;
    const { restoreDns: next, checkCorefile } = remediesFor(cluster.inventory);
    if (cluster.apiError !== "") return undefined;
    if (service === undefined) {
        const evidence = [`the Service ${name} does not exist`];
        return { rule: "dns-service-missing", cause: "the DNS Service was deleted", evidence, next };
    }
    if (podsOf(service, cluster.pods).every(({ metadata }) => metadata?.deletionTimestamp)) {
        const evidence = [`the Service ${name} selects no pod`];
        return { rule: "dns-no-pods", cause: "CoreDNS is not running", evidence, next };
    }
    if (!dnsFailsEverywhere(cluster)) return undefined;
    const replies = Object.entries(cluster.hosts).flatMap(([host, state]) =>
        typeof state === "string" ? [] : (state.lines["dns"] ?? []).map((line) => `${host}: ${line}`),
    );
    const cni = hasOwnCni(cluster.inventory)
        ? "; check that your CNI plugin runs, and that its policies let nodes query CoreDNS"
        : "";
    return {
        rule: "dns-failing",
        cause: "CoreDNS resolves no Service's name",
        evidence: replies.slice(0, 3),
        next: `${checkCorefile}, and run \`kubectl -n kube-system logs -l k8s-app=kube-dns\`${cni}`,
    };
}

/** The subject of {@link dnsCause}. */
export function dnsSubject({ inventory }: Examination): string {
    return `service kube-system/${dnsServiceName(inventory)}`;
}
