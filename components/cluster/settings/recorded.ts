import { recordedHost } from "../../../steps/host/acceptScript";
import { formedCluster, isRecordedMachine } from "../../../steps/machines";
import { declaredRelease } from "../../../steps/release/declaredRelease";
import { PRESETS, nodeTimes } from "../../../model/cluster/failureDetection";
import { hasKubeProxy } from "../../../model/cluster/kubeProxy";
import { issuerChangeProblems } from "../../../model/cluster/serviceAccounts";
import { type ClusterConfig, type HostConfig, hostsWithRole, ingressHosts } from "../../../model/clusterConfig";
import { ConfigError, type ConfigProblem, problemIf } from "../../../model/configError";
import { Duration } from "../../../model/duration";
import { tooLongFor } from "../../../model/failureRules";
import { isInService, outOfServiceNames } from "../../../model/hosts";
import { type ClusterInventory, inventoryHosts } from "../../../model/inventory";
import { changedKeys, STAGED_KEYS } from "../../../model/release";
import { Version } from "../../../model/version";
import { machineProblems } from "./machineProblems";

// Compares a cluster's configuration with the inventory that the last successful `pulumi up` recorded.

/**
 * Refuses configuration changes that `pulumi up` cannot apply safely: versions that the hosts could not stage, and
 * settings that are fixed at creation, which existing hosts would not pick up.
 * @throws ConfigError naming what to revert, or what to do first
 */
export function refuseUnsafeChanges(config: ClusterConfig, recorded: ClusterInventory | undefined): void {
    if (recorded === undefined) return;
    const problems = [
        ...changedVersions(config, recorded),
        ...changedImmutableSettings(config, recorded),
        ...machineProblems(config, recorded),
        ...movedIngress(config, recorded),
        ...slowerKubelets(config, recorded),
        ...(formedCluster(recorded) ? issuerChangeProblems(config, recorded) : []),
        ...disabledLocalBalancers(config, recorded),
    ];
    if (problems.length > 0) throw new ConfigError("quorate:cluster", problems);
}

/**
 * Refuses a version change in two cases: while hosts join, because a new host installs the declared release
 * immediately; and on hosts set up by quorate 0.1.0, which have not yet recorded the release that they run.
 */
function changedVersions(config: ClusterConfig, recorded: ClusterInventory): ConfigProblem[] {
    const joining = [...joiningHosts(config, recorded)].join(", ");
    return (["kubernetes", "etcd", "containerd"] as const).flatMap((name) => {
        const wanted = config.versions[name];
        const before = recorded.versions[name];
        const order = wanted.compare(Version.parse(before));
        const first =
            recorded.release === undefined && order !== 0
                ? "so that the hosts record what they run"
                : joining !== "" && order > 0 && name !== "containerd" && `so that ${joining} can join`;
        if (!first) return [];
        const message =
            `the cluster runs ${before}, but ${wanted} is configured. First run \`pulumi up\` with ${before}, ${first}; ` +
            "then change the version, and run `pulumi up` and `quorate upgrade`";
        return [{ path: `versions.${name}`, message }];
    });
}

/** The warning that `pulumi up` logs when it stages a release; undefined if it stages none. */
export function stagingNotice(config: ClusterConfig, recorded: ClusterInventory | undefined): string | undefined {
    const changed = recorded?.release ? changedKeys(recorded.release, declaredRelease(config)) : [];
    if (!changed.some((key) => STAGED_KEYS.includes(key))) return undefined;
    return `\`pulumi up\` only stages the changed release (${changed.join(", ")}); run \`quorate upgrade\` afterwards to activate it`;
}

/** The warnings that `pulumi up` logs about workers that are out of service, or return to service. */
export function serviceNotices(config: ClusterConfig, recorded: ClusterInventory | undefined): string[] {
    return config.hosts.flatMap((host) => {
        const wasOut = recorded?.outOfService?.includes(host.name) === true;
        if (isInService(host))
            return wasOut
                ? `${host.name} returns to service; run \`quorate upgrade\` afterwards if it has missed a release`
                : [];
        const hasSteps = !wasOut && isRecordedMachine(recorded, host);
        return `${host.name} is out of service and is skipped${hasSteps ? "; its steps are deleted from the Pulumi state only, and nothing changes on the host" : ""}`;
    });
}

/** A warning for each ingress port of a running cluster that starts to send the PROXY protocol. */
export function proxyProtocolNotices(config: ClusterConfig, recorded: ClusterInventory | undefined): string[] {
    const before = recorded?.loadBalancers[0]?.backends ?? [];
    const message =
        "every request to this port fails unless the ingress controller already accepts the PROXY protocol from the " +
        "load balancers; for Skipper, first apply ingress.proxyProtocolFrom in the workloads stack";
    return config.endpoint.ingress.flatMap(({ name, proxyProtocol }, index) =>
        proxyProtocol === true && before.some((backend) => backend.name === name && backend.proxyProtocol !== true)
            ? [`endpoint.ingress[${index}].proxyProtocol: ${message}`]
            : [],
    );
}

function changedImmutableSettings(config: ClusterConfig, recorded: ClusterInventory): ConfigProblem[] {
    const { network, endpoint } = config;
    const pairs: readonly (readonly [path: string, now: string, before: string])[] = [
        ["name", config.name, recorded.clusterName],
        ["endpoint.address", endpoint.address, recorded.endpoint.address],
        ["endpoint.port", String(endpoint.port), String(recorded.endpoint.port)],
        ...localBalancerPorts(endpoint, recorded.endpoint),
        ["network.pods", network.pods.toString(), recorded.network.pods],
        ["network.services", network.services.toString(), recorded.network.services],
        ["network.domain", network.domain, recorded.network.domain],
        ["network.mode", network.mode, recorded.network.mode],
        ["kubeProxy.enabled", String(hasKubeProxy(config)), String(recorded.network.kubeProxy ?? true)],
    ];
    return pairs
        .filter(([, now, before]) => now !== before)
        .map(([path, now, before]) => ({
            path,
            message: `${now}, but the cluster was created with ${before}, which cannot be changed; revert to ${before}`,
        }));
}

/** The port cannot change while node-local load balancers are in use: kubelets would lose the API between two steps. */
function localBalancerPorts(
    { localBalancer, localBalancerPort: now }: ClusterConfig["endpoint"],
    { localBalancerPort: before }: ClusterInventory["endpoint"],
): readonly (readonly [path: string, now: string, before: string])[] {
    if (!localBalancer || before === undefined) return [];
    return [["endpoint.localBalancerPort", String(now), String(before)]];
}

/**
 * The load balancers forward to new ingress hosts before the ingress controller runs there, so at least one current
 * ingress host must remain.
 */
function movedIngress(config: ClusterConfig, recorded: ClusterInventory): ConfigProblem[] {
    const inServiceNames = config.hosts.filter(isInService).map(({ name }) => name);
    const before = recorded.hosts
        .filter(({ name, ingress }) => ingress && inServiceNames.includes(name))
        .map(({ name }) => name);
    const now = ingressHosts(config).map(({ name }) => name);
    const isServed = config.endpoint.ingress.length > 0 && recorded.loadBalancers.length > 0 && before.length > 0;
    if (!isServed || now.some((name) => before.includes(name))) return [];
    const both = [...before, ...now].join(", ");
    const message =
        `${now.join(", ")} have no ingress controller yet, and all hosts that have one would lose it, so ` +
        `requests would fail. Set ${both}, run \`pulumi up\`, then remove ${before.join(", ")}`;
    return [{ path: "endpoint.ingressHosts", message }];
}

/**
 * Kubelets get their new timings before the controller managers do, so these timings must fit the current node grace
 * period. Otherwise healthy nodes would be marked NotReady.
 */
function slowerKubelets(config: ClusterConfig, { nodeGracePeriodMs }: ClusterInventory): ConfigProblem[] {
    const times = nodeTimes(config);
    if (times === undefined) return [];
    const before =
        nodeGracePeriodMs === undefined
            ? PRESETS.default.node.nodeGracePeriod
            : Duration.milliseconds(nodeGracePeriodMs);
    const [long] = tooLongFor(before, times);
    if (long === undefined) return [];
    const message =
        `the cluster's current node grace period is ${before}, which is not longer than ${long}. First set ` +
        `nodeGracePeriod: ${times.nodeGracePeriod} with the previous timings and run \`pulumi up\`, then set the ` +
        "new timings";
    return [{ path: "failureDetection", message }];
}

/**
 * Nodes cannot join while node-local load balancers are being disabled. kube-proxy has one configuration for all nodes,
 * and is pointed back at the endpoint last, so on a new node it would connect to a load balancer that does not exist.
 * Disabling them also runs a step on every node, so every node must be in service.
 */
function disabledLocalBalancers(config: ClusterConfig, recorded: ClusterInventory): ConfigProblem[] {
    if (config.endpoint.localBalancer || recorded.endpoint.localBalancerPort === undefined) return [];
    const joining = [...joiningHosts(config, recorded)].join(", ");
    const absent = outOfServiceNames(config).join(", ");
    const wouldJoin =
        `false, but ${joining} would join while the other nodes still have node-local load balancers. ` +
        "Revert to true, run `pulumi up`, then set false";
    const wouldStay =
        `false, but the node-local load balancer cannot be removed from a worker that is out of service (${absent}). ` +
        "Revert to true until the worker is back or removed";
    const path = "endpoint.localBalancer";
    return [...problemIf(joining !== "", path, wouldJoin), ...problemIf(absent !== "", path, wouldStay)];
}

/**
 * Names of the nodes and etcd hosts that no successful `pulumi up` has recorded, or whose machine has been replaced
 * since. A worker that is out of service joins when it returns.
 */
export function joiningHosts(config: ClusterConfig, recorded: ClusterInventory | undefined): ReadonlySet<string> {
    const formed = formedCluster(recorded);
    const joining = config.hosts.filter((host) => host.role !== "load-balancer" && !isRecordedMachine(formed, host));
    return new Set(joining.filter(isInService).map((host) => host.name));
}

/**
 * The control plane that holds the cluster's CAs and keys: a recorded member that is still configured, preferably on
 * the same machine. It must never be a new host, which would generate new CAs.
 * @throws ConfigError when no recorded control plane is left
 */
export function identityHolder(config: ClusterConfig, recorded: ClusterInventory | undefined): HostConfig {
    const controlPlanes = hostsWithRole(config, "control-plane");
    const formed = formedCluster(recorded);
    const members = formed && inventoryHosts(formed, "control-plane").map(({ name }) => name);
    const candidates = controlPlanes.filter((host) => members?.includes(host.name) ?? true);
    // If every candidate has a new host key, the machines may be the same and only their keys rotated.
    const holder =
        candidates.find((host) => isRecordedMachine(formed, host)) ??
        candidates.find((host) => formed === undefined || recordedHost(formed, host) !== undefined);
    if (holder !== undefined) return holder;
    throw new ConfigError("quorate:cluster", [
        {
            path: "hosts",
            message: `none of the control planes is a member of the cluster (${members?.join(", ") ?? "none"}); replace them a few at a time, keeping one`,
        },
    ]);
}
