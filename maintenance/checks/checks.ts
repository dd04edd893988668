import type { Observation } from "../facts/clusterFacts";
import type { MemberFacts, SharedFacts } from "../facts/sharedFacts";
import type { PodFacts, DisruptionFacts } from "../facts/disruption/disruptionFacts";
import { apiEndpoint } from "./apiEndpoint";
import { apiServers } from "./apiServers";
import { automaticReboots } from "./automaticReboots";
import { backups } from "./backups";
import { balancerServers, goingServers } from "./balancerServers";
import { certificates, expiredCertificates } from "./certificateDays";
import type { Check } from "./check";
import { clusterDns } from "./clusterDns";
import { clusterFile } from "./clusterFile";
import { hostLocks, maintenanceLease } from "./clusterLock";
import { cordons, excludedNodes } from "./cordons";
import { daemonSets } from "./daemonSets";
import { deployments } from "./deployments";
import { drainedHosts } from "./drainedHosts";
import { etcdAlarms } from "./etcdAlarms";
import { etcdDatabase } from "./etcdDatabase";
import { etcdDisks } from "./etcdDisks";
import { etcdHealth } from "./etcdHealth";
import { etcdMembers } from "./etcdMembers";
import { etcdQuorum } from "./etcdQuorum";
import { etcdWatchdog } from "./etcdWatchdog";
import { healthChecks, healthChecksRead } from "./healthChecks";
import { hostServices } from "./hostServices";
import { hostsReachable } from "./hostsReachable";
import { kubeletSettings } from "./kubeletSettings";
import { leases } from "./leases";
import { manifestCopies } from "./manifestCopies";
import { goingNodes, nodes } from "./nodesReady";
import { outOfService } from "./outOfService";
import { deletedLibraries, packageInstallation } from "./packages";
import { podStartup } from "./podStartup";
import { snapshots } from "./snapshotAge";
import { availabilityGaps } from "./disruption/availabilityGaps";
import { budgetsTogether, capacity } from "./disruption/capacity";
import { drainedPeers } from "./disruption/drainedPeers";
import { evictionsAfterCordon, evictionsPermitted, podCaveats, podsCanMove } from "./disruption/evictions";
import { degradedData, knownFaults, waitsCanEnd } from "./disruption/faults";
import { replacementsAdmitted } from "./disruption/impact";
import { ingressProof, oneIngress } from "./disruption/ingress";
import { oneMember } from "./disruption/oneMember";
import { otherRebooters, toleratedRebooters } from "./disruption/rebooters";
import { rebootNeeds } from "./disruption/rebootNeeds";
import { oneStatefulHost } from "./disruption/statefulHosts";
import { unawaitedPods } from "./disruption/unawaitedPods";
import { unattendedRuns } from "./unattended";
import { undeclared } from "./undeclared";
import { versions } from "./versions";
import { virtualAddress } from "./virtualAddress";

/** What `quorate status` tells, in the order in which it is read: from the ground up. */
export const STATUS: readonly Check<SharedFacts & Observation & { readonly unfiltered?: SharedFacts }>[] = [
    hostsReachable,
    hostLocks,
    maintenanceLease,
    hostServices,
    manifestCopies,
    // First: a leader that waits for its disk is why others do not answer.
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
    undeclared,
    clusterFile,
    versions,
    kubeletSettings,
    packageInstallation,
    deletedLibraries,
    automaticReboots,
    expiredCertificates,
    certificates,
    daemonSets,
    deployments,
    healthChecks,
    healthChecksRead,
    snapshots,
    backups,
    unattendedRuns,
    outOfService,
    drainedHosts,
];

/** What must hold after a run, whoever else works on the cluster. */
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

/** What must hold each time before hosts go, also for one that is on its way out already. */
export const GATE: readonly Check<SharedFacts>[] = [drainedPeers, ...HEALTH, cordons, otherRebooters, oneIngress];

/** What pods need to move at all. */
export const MOVES: readonly Check<PodFacts>[] = [podsCanMove, capacity];

/** What their pods need. The policy decides: `skip` leaves out a host for it, and `force` only warns. */
export const PODS: readonly Check<DisruptionFacts>[] = [
    podsCanMove,
    replacementsAdmitted,
    waitsCanEnd,
    degradedData,
    capacity,
];

/** What must hold before a run begins. Budgets move while a drain goes on, so nobody asks for them again. */
export const DISRUPTION: readonly Check<DisruptionFacts>[] = [
    ...GATE,
    rebootNeeds,
    goingNodes,
    goingServers,
    evictionsPermitted,
    healthChecks,
    ...PODS,
    budgetsTogether,
];

/** What may speak against going together, and not against going one after the other. */
export const TOGETHER: readonly Check<DisruptionFacts>[] = [
    oneMember,
    oneIngress,
    oneStatefulHost,
    budgetsTogether,
    capacity,
];

/** What the run does all the same, and somebody should know before. */
export const WARNINGS: readonly Check<DisruptionFacts>[] = [
    toleratedRebooters,
    knownFaults,
    evictionsAfterCordon,
    podCaveats,
    ingressProof,
    unawaitedPods,
    availabilityGaps,
];

/** What must hold before a member leaves etcd for good. */
export const MEMBERSHIP: readonly Check<MemberFacts>[] = [etcdMembers, etcdHealth, etcdAlarms];
