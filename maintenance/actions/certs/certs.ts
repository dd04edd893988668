import { Duration } from "../../../model/duration";
import { layoutOf } from "../../../model/hostLayout";
import { type InventoryHost, inventoryHosts } from "../../../model/inventory";
import { RefusedError } from "../../base/errors";
import type { Io } from "../../base/io";
import type { Phase } from "../../base/phase";
import type { BatchLimit } from "../../ports/batchLimit";
import { expiresBy } from "../../ports/certificates";
import { type ClusterPorts, withCachedReads } from "../../ports/clusterPorts";
import { type HostPart, outagesOf } from "../../ports/outages";
import type { HostSequence, Steps } from "../../engine/action";
import { rollingDowntime } from "../../rolling/rollingDowntime";
import { declaredGates } from "../../rolling/preflight/gates";
import type { DownWorker, Tolerance } from "../../rolling/outOfService";
import { nextBatch } from "../../rolling/nextBatch";
import { MOVE } from "../../rolling/planText";
import { type RolePlanner, rollingJob } from "../../rolling/jobs";
import { rollingAction, type RollingAction } from "../../rolling/rolling";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import type { RunSettings } from "../../phases/runSettings";
import { settleBefore } from "../../rolling/settle";
import { withBatchFacts } from "../../checks/facts/disruption/gatherBatchFacts";
import { gatherDisruptionFacts } from "../../checks/facts/disruption/gatherDisruptionFacts";
import { readCertificates } from "../../checks/facts/disruption/readCertificates";
import { handOverAddress, moveServiceAddresses, moveVip, releaseAddress } from "../../phases/address/moveAddresses";
import { startApiServer, stopApiServer } from "../../phases/apiServer/stopApiServer";
import {
    prepareCertificates,
    renewBalancer,
    renewCertificates,
    renewInPlace,
    verifyCertificates,
} from "../../phases/certificates/renewal";
import { awaitMember, startMember } from "../../phases/etcd/awaitMember";
import { moveLeaderAway } from "../../phases/etcd/moveLeaderAway";
import { gate } from "../../phases/gate/gate";
import type { HostScope, RollingContext } from "../../phases/hostScope";
import { cordon, uncordon } from "../../phases/node/cordon";
import { awaitNode } from "../../phases/node/awaitNode";
import { awaitBalancer } from "../../phases/traffic/awaitBalancer";
import { restoreApi } from "../../phases/traffic/restoreTraffic";
import { withdrawApi } from "../../phases/traffic/withdrawApi";
import { type CertsFacts, onlyControlPlane, planCerts } from "./planCerts";
import { certifiedHosts } from "../../checks/facts/topology";

const before = gate("gate", { repairsNode: true });
const again = gate("gate-again", { repairsNode: true });
const IN_PLACE = { repairsNode: true, staysInPlace: true };

/**
 * The parts of a host that a renewal restarts. An etcd unit from another installer, or a member on a worker, keeps its
 * certificates and is not restarted.
 */
function restartedOn(host: InventoryHost): HostPart[] {
    if (host.role !== "control-plane") return host.role === "worker" ? [] : [host.role];
    return layoutOf(host).etcdUnit === undefined ? ["api-server", "etcd"] : ["api-server"];
}

const downtime = rollingDowntime(({ inventory }, _, name) =>
    outagesOf(inventory, name, inventory.hosts.filter((host) => host.name === name).flatMap(restartedOn)),
);

/**
 * `quorate certs renew`: renews all certificates of control planes, kubelets and etcd hosts. No pod is evicted. Each
 * control plane leaves API rotation meanwhile, and etcd members restart one at a time, after the same health gate as
 * for a reboot.
 */
export const CERTS = rollingAction({
    name: "certs",
    noun: "certificate renewal",
    command: "quorate certs renew",
    downtime,
    nextBatch: (run, left) => nextBatch(run, left, true),
    // Ignore alerts about certificates: they would block the renewal that resolves them.
    gates: (run) =>
        declaredGates(run, ({ labels }) => /certificate/i.test(`${labels?.["alertname"]} ${labels?.["check"]}`)),
    sequences: {
        worker: {
            away: [[before], [prepareCertificates], [again]],
            change: renewCertificates,
            back: [[awaitNode], [verifyCertificates]],
        },
        etcd: {
            away: [[before], [prepareCertificates], [moveLeaderAway], [again]],
            change: renewCertificates,
            back: [[awaitMember], [verifyCertificates]],
        },
        "load-balancer": {
            away: [[before], [prepareCertificates], [handOverAddress], [again]],
            change: renewBalancer,
            back: [[awaitBalancer], [verifyCertificates], [releaseAddress]],
        },
        "control-plane": {
            away: [
                [before],
                [prepareCertificates],
                [cordon],
                [moveLeaderAway, withdrawApi],
                [moveVip],
                [moveServiceAddresses],
                [stopApiServer({ withIngress: false, keepsNodeReady: true })],
                [again],
            ],
            change: renewCertificates,
            back: [[startApiServer], [awaitNode], [verifyCertificates], [restoreApi], [uncordon], [releaseAddress]],
        },
    },
    words: {
        would: "Would renew certificates",
        sequences: {
            worker: ["renew kubelet's certificate, and verify it; pods keep running"],
            "control-plane": [MOVE.api, "restart it with new certificates, verify it, and return it to service"],
            etcd: [MOVE.leadership, "restart its member with new certificates, and verify it"],
            "load-balancer": [MOVE.vip, "install new certificates, and verify them"],
        },
        nothing: "No certificate to renew.",
        finished: "every certificate of the plan is new",
        left: "not renewed",
    },
});

/** The variant for a single control plane: the API is down while it restarts. */
export const CERTS_IN_PLACE: RollingAction = {
    ...CERTS,
    name: "certs-in-place",
    where: "with a single control plane",
    words: {
        ...CERTS.words,
        sequences: {
            ...CERTS.words.sequences,
            "control-plane": ["restart it with new certificates; the API is down meanwhile"],
        },
    },
    sequences: {
        ...CERTS.sequences,
        "control-plane": {
            away: [[gate("gate", IN_PLACE)], [prepareCertificates], [gate("gate-again", IN_PLACE)]],
            change: renewInPlace,
            back: [[awaitNode], [verifyCertificates]],
        },
    },
};

/**
 * Refuses a host that is no longer drained. Otherwise a run that is resumed after `quorate undrain` would leave it out
 * of service.
 */
const requireDrained: Phase<HostScope> = {
    name: "require-drained",
    purpose: "check",
    title: ({ host }) => `check that ${host.name} is still drained`,
    async run({ host: { name }, ports, action }) {
        if (Object.hasOwn(await ports.drains.read(), name)) return;
        throw new RefusedError(action.noun, [`${name} is no longer drained`], `run \`${action.command}\` again`);
    },
};

/**
 * A renewal sequence that leaves the host drained. The usual phases still take it out of service, because it may have
 * booted since the drain, but they have no rollback. A failure releases the cluster lock.
 */
function stayingDrained(role: string, away: Steps, change: Phase<HostScope>): HostSequence {
    return {
        away: [[requireDrained], ...away.map((group) => group.map(({ undo, ...phase }) => phase))],
        change,
        back: [...(role === "control-plane" ? [[startMember], [startApiServer]] : []), [verifyCertificates]],
        rollback: "always",
    };
}

/** `quorate certs renew HOST` for a drained host, whose certificates may have expired while it was off. */
export const CERTS_DRAINED: RollingAction = {
    ...CERTS,
    name: "certs-drained",
    where: "on a drained host",
    takesDrainedHosts: true,
    sequences: Object.fromEntries(
        Object.entries(CERTS.sequences).map(([role, { away, change }]) => [role, stayingDrained(role, away, change)]),
    ),
    // No alert gates and no final health check: alerts about the drained host must not block its repair, and `quorate
    // undrain` verifies it.
    gates: () => [],
    verify: () => Promise.resolve(""),
    words: {
        ...CERTS.words,
        sequences: Object.fromEntries(
            Object.keys(CERTS.sequences).map((role) => [role, ["renew its certificates; it stays drained"]]),
        ),
    },
};

/** The options of `quorate certs renew`. */
export interface CertsRequest
    extends Tolerance, Pick<RunSettings, "acceptDowntime" | "window" | "hookBefore" | "hookAfter"> {
    readonly host: readonly string[];
    /** By default one at a time. */
    readonly maxParallelWorkers?: BatchLimit;
    readonly within?: Duration;
    readonly readyTimeout: Duration;
}

/** The settings of a renewal's run. */
export function renewalSettings(request: CertsRequest): RunSettings {
    const { acceptDowntime, window, hookBefore, hookAfter, readyTimeout: ready } = request;
    // A renewal evicts no pod and reboots no host, so one timeout serves for every phase.
    const deadlines = { sessions: ready, drain: ready, volumes: ready, boot: ready, ready };
    return {
        policy: "block",
        takeAddressBack: false,
        surge: false,
        acceptDowntime,
        window,
        hookBefore,
        hookAfter,
        deadlines,
    };
}

/** Plans the renewal of the request's hosts, for an action that has the sequences of {@link CERTS}. */
export function renewalPlanner(action: RollingAction, request: CertsRequest): RolePlanner {
    const { host: hosts, within, maxParallelWorkers = 1 } = request;
    return async (context, runId, report) => {
        const { ports } = context;
        const facts = await settleBefore(() => gatherCertsFacts(context, request, report), ports, report);
        const inPlace = inventoryHosts(context.inventory, "worker").map(({ name }) => name);
        const options = { selection: { hosts, within }, maxParallelWorkers, now: ports.clock.now(), runId };
        const planned = planCerts(await withBatchFacts(facts, ports, { maxParallelWorkers, inPlace }), options);
        return {
            ...planned,
            disruption: { facts, drains: false, restarts: [] },
            verification: { sequences: action.sequences, probed: [] },
        };
    };
}

/** @throws ConfigError for an unknown host */
export function certsJob(
    cluster: MaintenanceCluster,
    request: CertsRequest,
    io: Io,
    action: RollingAction = onlyControlPlane(cluster.inventory) === undefined ? CERTS : CERTS_IN_PLACE,
): Job<RollingContext> {
    const { host: hosts } = request;
    // An expired certificate may be why a worker is not Ready, so that worker is never skipped.
    const needs = async ({ name, isReachable }: DownWorker, ports: ClusterPorts): Promise<boolean> =>
        hosts.length > 0 || !isReachable
            ? hosts.includes(name)
            : expiresBy(await ports.certificates.onHost(name).catch(() => []), ports.clock.now());
    const run = { action, settings: renewalSettings(request), request, needs };
    return rollingJob(cluster, run, io, renewalPlanner(action, request));
}

async function gatherCertsFacts(
    { inventory, ports }: RollingContext,
    { host: hosts, strict }: CertsRequest,
    report: (line: string) => void,
): Promise<CertsFacts> {
    const surveyed = withCachedReads(ports);
    const names = certifiedHosts(inventory)
        .map(({ name }) => name)
        .filter((name) => hosts.length === 0 || hosts.includes(name));
    const [facts, certificates] = await Promise.all([
        gatherDisruptionFacts(inventory, surveyed, { beforePlan: { report, strict, restarted: names } }),
        readCertificates(names, ports),
    ]);
    return { ...facts, certificates };
}
