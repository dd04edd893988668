import type { Observation } from "./facts/clusterFacts";
import type { MemberFacts, SharedFacts } from "./facts/sharedFacts";
import type { PodFacts, DisruptionFacts } from "../ports/disruptionFacts";
import { apiEndpoint } from "./apiEndpoint";
import { apiServers } from "./apiServers";
import { automaticReboots } from "./automaticReboots";
import { backups } from "./backups";
import { balancerServers, serversGoingDown } from "./balancerServers";
import { certificates, expiredCertificates } from "./certificateDays";
import type { Check } from "../base/check";
import { clusterDns, daemonSets, deployments } from "./systemWorkloads";
import { clusterFile } from "./clusterFile";
import { hostLocks, maintenanceLease } from "./clusterLock";
import { cordons, excludedNodes, runLeftovers } from "./cordons";
import { drainedHosts } from "./drainedHosts";
import { etcdAlarms, etcdMembers } from "./etcdMembers";
import { etcdDatabase } from "./etcdDatabase";
import { etcdDisks } from "./etcdDisks";
import { etcdHealth } from "./etcdHealth";
import { etcdQuorum } from "./etcdQuorum";
import { etcdWatchdog } from "./etcdWatchdog";
import { healthChecks, healthChecksRead } from "./healthChecks";
import { hostServices } from "./hostServices";
import { hostsReachable } from "./hostsReachable";
import { kubeletSettings } from "./kubeletSettings";
import { leases } from "./leases";
import { manifestCopies } from "./manifestCopies";
import { nodesGoingDown, nodes } from "./nodesReady";
import { outOfService } from "./outOfService";
import { deletedLibraries, packageInstallation } from "./packages";
import { podStartup } from "./podStartup";
import { rotation } from "./rotation";
import { safeguards } from "./safeguards";
import { snapshots } from "./snapshotAge";
import { availabilityGaps } from "./disruption/availabilityGaps";
import { batchFitsBudgets, capacity } from "../drain/checks/capacity";
import { drainedPeers } from "./disruption/drainedPeers";
import { evictionsAfterCordon, evictionsPermitted, podCaveats, podsCanMove } from "../drain/checks/evictions";
import { degradedData, knownFaults, waitsCanEnd } from "../drain/checks/faults";
import { fitTogether } from "../drain/checks/fitTogether";
import { ingressCheck, oneIngress } from "./disruption/ingress";
import { keepsReplicas } from "../drain/checks/keepsReplicas";
import { oneMember } from "./disruption/oneMember";
import { otherRebooters } from "./disruption/rebooters";
import { rebootNeeds } from "./disruption/rebootNeeds";
import { oneStatefulHost } from "../drain/checks/statefulHosts";
import { uniqueBalancers } from "./disruption/uniqueBalancers";
import { uniqueHostnames } from "./uniqueHostnames";
import { unattendedRuns } from "./unattended";
import { undeclared } from "./undeclared";
import { versions } from "./versions";
import { virtualAddress } from "./virtualAddress";

/** The checks of `quorate status`, in the order of its output: from the hosts up to the workloads. */
export const STATUS: readonly Check<SharedFacts & Observation & { readonly unfiltered?: SharedFacts }>[] = [
    hostsReachable,
    hostLocks,
    maintenanceLease,
    hostServices,
    uniqueHostnames,
    manifestCopies,
    // The first etcd check, because a leader with a slow disk makes the other members time out.
    etcdDisks,
    etcdQuorum,
    etcdMembers,
    etcdHealth,
    etcdDatabase,
    etcdAlarms,
    etcdWatchdog,
    apiServers,
    apiEndpoint,
    balancerServers,
    virtualAddress,
    leases,
    nodes,
    podStartup,
    clusterDns,
    cordons,
    excludedNodes,
    runLeftovers,
    undeclared,
    clusterFile,
    versions,
    kubeletSettings,
    packageInstallation,
    deletedLibraries,
    automaticReboots,
    expiredCertificates,
    certificates,
    rotation,
    daemonSets,
    deployments,
    healthChecks,
    healthChecksRead,
    safeguards,
    snapshots,
    backups,
    unattendedRuns,
    outOfService,
    drainedHosts,
];

/** What must hold after a run, even if other tools or operators are working on the cluster. */
export const HEALTH: readonly Check<SharedFacts>[] = [
    hostsReachable,
    etcdMembers,
    etcdHealth,
    etcdAlarms,
    apiServers,
    nodes,
    balancerServers,
    virtualAddress,
];

/** What must hold each time before hosts are taken down, even for a host whose maintenance has already started. */
export const GATE: readonly Check<SharedFacts>[] = [drainedPeers, ...HEALTH, cordons, otherRebooters, oneIngress];

/** What must hold for pods to be evicted and rescheduled. */
export const MOVES: readonly Check<PodFacts>[] = [podsCanMove, capacity];

/**
 * The checks on a host's pods. The policy decides what a finding means: `skip` leaves the host out, and `force` only
 * warns.
 */
export const PODS: readonly Check<DisruptionFacts>[] = [podsCanMove, waitsCanEnd, degradedData, capacity];

/** What must hold before a run starts. The PDB checks are not repeated later, because PDBs change during a drain. */
export const DISRUPTION: readonly Check<DisruptionFacts>[] = [
    ...GATE,
    rebootNeeds,
    nodesGoingDown,
    serversGoingDown,
    evictionsPermitted,
    healthChecks,
    ...PODS,
    batchFitsBudgets,
];

/** The checks that can forbid taking hosts down in one batch, although they could go one at a time. */
export const BATCH_CHECKS: readonly Check<DisruptionFacts>[] = [
    oneMember,
    oneIngress,
    oneStatefulHost,
    batchFitsBudgets,
    keepsReplicas,
    capacity,
    fitTogether,
];

/** Findings that do not stop a run, but that the operator should see first. */
export const WARNINGS: readonly Check<DisruptionFacts>[] = [
    knownFaults,
    evictionsAfterCordon,
    podCaveats,
    ingressCheck,
    uniqueBalancers,
    availabilityGaps,
];

/** What must hold before an etcd member is removed. */
export const MEMBERSHIP: readonly Check<MemberFacts>[] = [etcdMembers, etcdHealth, etcdAlarms];
