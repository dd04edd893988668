import { alarmAge, takesSnapshots } from "./cluster/snapshots";
import type { ClusterConfig } from "./clusterFields";
import { Duration } from "./duration";
import { evictionOutlastsReturn, graceOutlastsReports, leaseTimes } from "./failureRules";
import {
    addressesInHostNetwork,
    nameOfTheEndpoint,
    nodesOnOneLink,
    ordinaryNetworks,
    ownSshAddresses,
    roomForNodes,
    roomForServices,
    separateNetworks,
} from "./networkRules";
import { frontendNames, freePorts } from "./portRules";
import { repeated } from "./repeated";
import { type ConfigProblem, problem, problemIf } from "./configError";
import { noticesWithin } from "./healthCheck";
import { ingressHosts, isInService, nodeHosts } from "./hosts";
import { POD_GRACE } from "./podEnd";
import {
    hookOfOwnBalancer,
    oddVoters,
    placementOfPound,
    proxyProtocolOfPound,
    rolesInUse,
    twoLoadBalancers,
} from "./topologyRules";
import { dnsProblems } from "./cluster/dns";
import { kubeProxyProblems } from "./cluster/kubeProxy";
import { extraFilesExist } from "./cluster/extraSettings";
import { powerProblems } from "./cluster/power";
import { registryProblems } from "./cluster/registries";
import { metricsFromVerifiedKubelets } from "./cluster/security";
import { separateIssuers } from "./cluster/serviceAccounts";
import { Version } from "./version";

/** Every rule that compares fields of a configuration. */
export const RULES: readonly ((config: ClusterConfig) => ConfigProblem[])[] = [
    oddVoters,
    rolesInUse,
    ({ hosts }) => repeated("hosts", hosts, "name", "each host needs its own"),
    ({ hosts }) => repeated("hosts", hosts, "address", "each host needs its own"),
    ownSshAddresses,
    twoLoadBalancers,
    placementOfPound,
    proxyProtocolOfPound,
    hookOfOwnBalancer,
    addressesInHostNetwork,
    nameOfTheEndpoint,
    separateNetworks,
    ordinaryNetworks,
    nodesOnOneLink,
    roomForNodes,
    roomForServices,
    dnsProblems,
    kubeProxyProblems,
    ({ pools }) => repeated("pools", pools, "name", "merge the two"),
    uniqueTaints,
    knownPools,
    knownIngressHosts,
    onlyWorkersOutOfService,
    ingressInService,
    powerProblems,
    shutdownDelayProblems,
    streamTimeoutProblems,
    leaseTimes,
    graceOutlastsReports,
    evictionOutlastsReturn,
    minimumVersions,
    freePorts,
    frontendNames,
    electionTimeoutProblems,
    noProxyNeedsProxy,
    registryProblems,
    ({ apiServer }) =>
        repeated("apiServer.oidc", apiServer.oidc ?? [], "issuer", "list all its audiences in one entry"),
    separateIssuers,
    extraFilesExist,
    metricsFromVerifiedKubelets,
    oneAdmissionConfiguration,
    nodeShutdownProblems,
    // Secrets and listings refer to a store by name.
    ({ snapshots }) => repeated("snapshots.stores", snapshots.stores, "name"),
    alarmOutlastsInterval,
    recipientsForStores,
];

function knownPools({ hosts, pools }: ClusterConfig): ConfigProblem[] {
    const names = ["default", ...pools.map((pool) => pool.name)];
    return hosts.flatMap((host, index) => {
        if (host.pool === undefined) return [];
        const path = `hosts[${index}].pool`;
        if (host.role !== "worker")
            return [problem(path, `only workers belong to pools; ${host.name} has role ${host.role}`)];
        if (names.includes(host.pool)) return [];
        return [problem(path, `no pool "${host.pool}"; write one of ${names.join(", ")} or add it to pools`)];
    });
}

function knownIngressHosts({ endpoint, hosts }: ClusterConfig): ConfigProblem[] {
    const nodes = nodeHosts({ hosts }).map((host) => host.name);
    return endpoint.ingressHosts.flatMap((name, index) =>
        nodes.includes(name)
            ? []
            : [problem(`endpoint.ingressHosts[${index}]`, `"${name}" is not a node; choose from ${nodes.join(", ")}`)],
    );
}

function onlyWorkersOutOfService({ hosts }: ClusterConfig): ConfigProblem[] {
    return hosts.flatMap((host, index) => {
        if (isInService(host) || host.role === "worker") return [];
        const message =
            `only workers can be out of service; ${host.name} has role ${host.role}, and maintenance without it ` +
            "could lose etcd's quorum, the API or the virtual IP. Repair or replace the host";
        return [problem(`hosts[${index}].outOfService`, message)];
    });
}

function ingressInService(config: ClusterConfig): ConfigProblem[] {
    const hosts = ingressHosts(config);
    const isServed = hosts.length === 0 || hosts.some((host) => isInService(host) || host.role !== "worker");
    if (isServed || config.endpoint.ingress.length === 0) return [];
    return [problem("endpoint.ingressHosts", "all of these hosts are out of service; add a node that is in service")];
}

/** The load balancer must see `/readyz` fail before the API server stops accepting connections (TRAPS 18). */
function shutdownDelayProblems({ endpoint, apiServer }: ClusterConfig): ConfigProblem[] {
    const detectionTime = noticesWithin(endpoint.apiCheck);
    return [
        ...problemIf(
            !apiServer.shutdownDelay.isLongerThan(detectionTime),
            "apiServer.shutdownDelay",
            `${apiServer.shutdownDelay} is not longer than the ${detectionTime} that a load balancer needs to ` +
                "detect a shutdown (fall x (interval + timeout)); increase it",
        ),
        ...problemIf(
            !apiServer.terminationGracePeriod.isLongerThan(apiServer.shutdownDelay),
            "apiServer.terminationGracePeriod",
            `${apiServer.terminationGracePeriod} is not longer than apiServer.shutdownDelay ` +
                `${apiServer.shutdownDelay}; increase it`,
        ),
    ];
}

/** client-go pings a connection that has been idle for 30 s, and closes it 15 s later without a response (TRAPS 22). */
const CLIENT_PING = Duration.seconds(45);

function streamTimeoutProblems({ endpoint: { streamTimeout } }: ClusterConfig): ConfigProblem[] {
    return problemIf(
        CLIENT_PING.isLongerThan(streamTimeout),
        "endpoint.streamTimeout",
        `${streamTimeout} is shorter than the ${CLIENT_PING} after which clients ping an idle watch; ` +
            `write ${CLIENT_PING} or more`,
    );
}

/** Every version that is too old for the configuration that quorate renders. */
export function minimumVersions({
    artifacts,
    versions,
}: Pick<ClusterConfig, "artifacts" | "versions">): ConfigProblem[] {
    return [
        ...problemIf(
            versions.kubernetes.major !== 1 || versions.kubernetes.minor < 34,
            "versions.kubernetes",
            `${versions.kubernetes} is older than v1.34, the first with anonymous access limited by ` +
                "path; write v1.34 or newer",
        ),
        // A bundle is exempt, because configurations of earlier releases may name any etcd version in one.
        ...problemIf(
            artifacts.source !== "bundle" && versions.etcd.compare(Version.parse("3.6.0-0")) < 0,
            "versions.etcd",
            `${versions.etcd} is older than 3.6, whose flags quorate uses; write 3.6 or newer`,
        ),
        ...problemIf(
            versions.containerd.major < 2,
            "versions.containerd",
            `${versions.containerd} is older than 2.0, which Kubernetes needs; write 2.x`,
        ),
    ];
}

/**
 * Rejects a second admission configuration: the API server reads one file for all plugins, and Pod Security already
 * uses it.
 */
function oneAdmissionConfiguration({ apiServer, security }: ClusterConfig): ConfigProblem[] {
    const flag = "admission-control-config-file";
    if (apiServer.extraArgs?.[flag] === undefined || security?.podSecurity === "privileged") return [];
    const message =
        "replaces quorate's file; set security.podSecurity: privileged, and configure PodSecurity in your file";
    return [problem(`apiServer.extraArgs.${flag}`, message)];
}

/** A node can have only one taint with the same key and effect. */
function uniqueTaints({ pools }: ClusterConfig): ConfigProblem[] {
    return pools.flatMap(({ taints }, pool) =>
        taints.flatMap(({ key, effect }, index) => {
            const first = taints.findIndex((other) => other.key === key && other.effect === effect);
            if (first === index) return [];
            const message =
                `${key} with ${effect} duplicates pools[${pool}].taints[${first}]; Kubernetes keeps one value ` +
                "for both, so remove one";
            return [problem(`pools[${pool}].taints[${index}]`, message)];
        }),
    );
}

/** etcd does not start with an election timeout below five heartbeat intervals. */
function electionTimeoutProblems({ etcd }: ClusterConfig): ConfigProblem[] {
    const least = etcd.heartbeatInterval.times(5);
    return problemIf(
        least.isLongerThan(etcd.electionTimeout),
        "etcd.electionTimeout",
        `${etcd.electionTimeout} is shorter than 5 x heartbeatInterval; write ${least} or more`,
    );
}

function noProxyNeedsProxy({ proxy }: ClusterConfig): ConfigProblem[] {
    if (proxy.none.length === 0 || proxy.http !== undefined || proxy.https !== undefined) return [];
    return [problem("proxy.none", "no proxy is configured; set proxy.https, or remove this key")];
}

/**
 * In a graceful node shutdown, kubelet terminates ordinary pods first, then critical pods such as the API server. A pod
 * that needs longer than its group's share of the grace period is killed (TRAPS 40;
 * kubernetes.io/docs/concepts/cluster-administration/node-shutdown).
 */
function nodeShutdownProblems({ apiServer, kubelet }: ClusterConfig): ConfigProblem[] {
    const { shutdownGracePeriod: total, shutdownGracePeriodCriticalPods: critical } = kubelet;
    const least = critical.plus(POD_GRACE);
    return [
        ...problemIf(
            apiServer.terminationGracePeriod.isLongerThan(critical),
            "kubelet.shutdownGracePeriodCriticalPods",
            `${critical} is shorter than apiServer.terminationGracePeriod ${apiServer.terminationGracePeriod}; write ${apiServer.terminationGracePeriod} or more`,
        ),
        ...problemIf(
            least.isLongerThan(total),
            "kubelet.shutdownGracePeriod",
            `${total} leaves ordinary pods less than ${POD_GRACE} before the ${critical} for critical ` +
                `pods; write ${least} or more`,
        ),
    ];
}

/** `alarmAge` must exceed the interval, or a snapshot would be reported as overdue before the next one is due. */
function alarmOutlastsInterval({ snapshots }: ClusterConfig): ConfigProblem[] {
    const age = alarmAge(snapshots);
    if (age.isLongerThan(snapshots.interval)) return [];
    const message = `${age} is not longer than snapshots.interval ${snapshots.interval}, so each snapshot would be late; write ${snapshots.interval.times(2)}, or leave it out`;
    return [problem("snapshots.alarmAge", message)];
}

function recipientsForStores({ snapshots }: ClusterConfig): ConfigProblem[] {
    if (snapshots.stores.length === 0 || takesSnapshots({ snapshots })) return [];
    const message = "there is nobody who could open a snapshot; write a public key that `age-keygen` has made";
    return [problem("snapshots.recipients", message)];
}
