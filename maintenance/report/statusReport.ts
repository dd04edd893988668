import { STATUS } from "../checks/checks";
import { evaluate, findingText } from "../checks/evaluate";
import { holderHost, leaseAge } from "../checks/leases";
import { observedInService } from "../checks/outOfService";
import { diagnose, type DiagnosedFinding } from "../checks/rootCauses";
import { healthSummaries } from "../ports/health";
import { distributionOf } from "../ports/distributions/distribution";
import { valueOf } from "../checks/facts/queryResult";
import { certificateHolders, certificatesOf } from "../checks/facts/certificateExpiry";
import { ownersOf, type Observation } from "../checks/facts/clusterFacts";
import { newestSnapshots } from "../checks/facts/newestSnapshots";
import { observedVersions } from "../checks/facts/observedVersions";
import { sharedFacts } from "../checks/facts/sharedFacts";
import { listedCertificate } from "./certificateList";
import { STATUS_SCHEMA_VERSION, type StatusReport } from "./statusShape";
import { apiServerRows, balancerRows, etcdRows, hostRows, nodeRows } from "./statusRows";
import { unattendedReport } from "./unattendedReport";

/** The only version that did not record itself in the stack. */
const UNRECORDED_VERSION = "0.1.0";

/** Runs the health checks on an observation, and builds the report. Pure. */
export function statusReport(observation: Observation): StatusReport {
    const { inventory, facts } = observation;
    const findings = statusFindings(observation).map((finding) => ({
        ...finding,
        message: findingText(finding),
    }));
    const kubernetes = valueOf(facts.kubernetes);
    return {
        schemaVersion: STATUS_SCHEMA_VERSION,
        cluster: inventory.clusterName,
        appliedBy: distributionOf(inventory).hasStack ? (inventory.appliedBy ?? UNRECORDED_VERSION) : null,
        observedAt: facts.observedAt.toISOString(),
        healthy: findings.every(({ severity }) => severity !== "problem"),
        findings,
        hosts: hostRows(observation),
        drained: (inventory.drained ?? []).map(({ duties, ...drained }) => drained),
        etcd: etcdRows(observation),
        apiServers: apiServerRows(observation),
        balancerServers: balancerRows(observation),
        virtualAddress: vipRow(observation),
        leases: (kubernetes?.leases ?? []).map((lease) => ({
            name: lease.name,
            holder: holderHost(lease, inventory, facts.hostnames),
            ageSeconds: leaseAge(lease, facts.observedAt) ?? null,
            durationSeconds: lease.durationSeconds,
        })),
        nodes: nodeRows(observation),
        versions: observedVersions(observation),
        certificates: certificateHolders(observation)
            .flatMap((name) => certificatesOf(observation, name))
            .map((certificate) => listedCertificate(certificate.host, certificate, facts.observedAt)),
        daemonSets: kubernetes?.daemonSets ?? [],
        deployments: kubernetes?.deployments ?? [],
        healthChecks: healthSummaries(valueOf(facts.health) ?? []),
        snapshots: newestSnapshots(observation).map(({ place, takenAt }) => ({
            place,
            takenAt: takenAt?.toISOString() ?? null,
        })),
        backups: (kubernetes?.backupSchedules ?? []).map(({ namespace, name, last }) => ({
            namespace,
            schedule: name,
            backup: last?.name ?? null,
            phase: last?.phase ?? null,
            takenAt: last?.startedAt.toISOString() ?? null,
        })),
        unattended: facts.unattended.answered ? unattendedReport(facts.unattended.value, facts.observedAt) : null,
    };
}

function vipRow({ inventory, facts }: Observation): StatusReport["virtualAddress"] {
    const { address } = inventory.endpoint;
    const owners = ownersOf(facts, address);
    const answers = Object.values(facts.balancerAddresses);
    const isComplete = answers.length > 0 && answers.every(({ answered }) => answered);
    return { address, owners, ownerUnknown: owners.length === 0 && !isComplete };
}

/** All findings: problems before warnings, and root causes first. */
export function statusFindings(observation: Observation): DiagnosedFinding[] {
    const evaluated = observedInService(observation);
    const view = {
        ...sharedFacts(evaluated),
        ...evaluated,
        unfiltered: sharedFacts(observation),
        goingDown: [],
        runId: "",
    };
    return diagnose(evaluate(STATUS, view), view);
}
