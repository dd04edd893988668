import * as actions from "../actions/actions";
import { disposableLines } from "../../model/disposable";
import { Duration } from "../../model/duration";
import type { ClusterInventory } from "../../model/inventory";
import { CERTS_DRAINED, type CertsRequest } from "../actions/certs/certs";
import type { RebootRequest } from "../actions/reboot/reboot";
import type { UpgradeRequest } from "../actions/upgrade/upgrade";
import { type ClusterAccess, logIn } from "../adapters/kubernetes/client/kubeconfig";
import { isRelayed } from "../adapters/kubernetes/client/sshFallback";
import { openNodeEvents } from "../adapters/open/openNodeEvents";
import { ownCertificates } from "../adapters/kubernetes/client/ownCertificates";
import { openClusterPorts } from "../adapters/open/openClusterPorts";
import { openFaultControl, openLaneSources } from "../adapters/open/openFaultControl";
import { openRecoveryPorts } from "../adapters/open/openRecoveryPorts";
import { readStackOutputs } from "../adapters/pulumi/stackOutputs";
import { notingDrains } from "../adapters/shutdownRecord";
import { systemClock } from "../base/clock";
import { errorLine } from "../base/errors";
import { type Io, isYes } from "../base/io";
import { StopRequest } from "../base/stopRequest";
import { saveDisposable } from "../discover/savedFile";
import { remediesFor } from "../ports/distributions/distribution";
import { incompleteFileError } from "../ports/fileDifference";
import { accessTo } from "./clusterAccess";
import { outputsSource } from "./clusterSource";
import { type ClusterOptions, dataFormat } from "./options/commonOptions";
import { resolveHosts, resolveOneHost } from "./hostSelection";
import { withHosts } from "./hostsOfCluster";
import { matchedRemote, REFUSES } from "./matchClusterFile";
import { openRemote } from "./openRemote";
import { checkCertificates, startProber } from "./proberProcess";
import { routesOfRun, servicesOfRun } from "./routesOfRun";
import { chooseRoutes } from "../probe/routes/chooseRoutes";
import { openRouteReader } from "../probe/routes/clusterRoutes";
import { watchServices } from "../probe/services/serviceWatch";
import { proberOptionsOf, type RunOptions, type SessionOptions } from "./options/runOptions";
import { knownDrains, namesDrainedHost } from "../rolling/drained";
import { refuseUnknownHosts } from "../rolling/rolling";
import { stateFolder } from "../engine/journal/runFolder";
import { type Job, run } from "../engine/run";
import type { MaintenanceCluster, Session, SshCluster } from "../engine/session";
import type { Context } from "../phases/hostScope";

// Connects the CLI's options to the engine: opens the cluster, and builds the session with which a job runs.

const ROUTE_TIMEOUT = Duration.seconds(5);
const ANY_OUTAGE = Duration.days(1);
/** Why the API cannot be measured. */
export const RELAYED = "this machine reaches the API only through SSH or a proxy";

/**
 * Runs `work` with the cluster that the options select, and then closes its connections. The API is opened on first
 * use.
 * @throws ConfigError; RefusedError for a cluster file that does not match
 */
export async function withCluster<T>(
    options: ClusterOptions & Pick<RunOptions, "notifier" | "dryRun">,
    io: Io,
    work: (cluster: MaintenanceCluster) => Promise<T>,
    refuses: (typeof REFUSES)["all" | "none"] = REFUSES.all,
): Promise<T> {
    const outputs = await readStackOutputs(outputsSource(options));
    const { inventory } = outputs;
    const { timeout } = options;
    if (options.notifier) options.notifier.cluster = inventory.clusterName;
    let opened: ClusterAccess | undefined;
    const access = () => (opened ??= accessTo(outputs, options, io.environment, ssh));
    const ssh = await openRemote(options, io, inventory);
    try {
        // Printed commands name only a kubeconfig that the command has used.
        const { naming, ...unnamed } = options;
        await logIn(() => accessTo(outputs, unnamed, io.environment));
        const remote = await matchedRemote(outputs, ssh, options, io, refuses);
        return await work({
            inventory,
            recovery: openRecoveryPorts(remote, inventory, timeout),
            ports(route, warn, used = inventory) {
                const ports = openClusterPorts(remote, access(), {
                    inventory: used,
                    route,
                    clock: systemClock,
                    timeout,
                    warn,
                });
                if (options.dryRun) return ports;
                return { ...ports, drains: notingDrains(ports.drains, stateFolder(io.environment), inventory) };
            },
            laneSources: () => openLaneSources(remote, access(), inventory, timeout),
            isApiRelayed: () => isRelayed(access(), ROUTE_TIMEOUT),
            nodeEvents: () => openNodeEvents(access(), inventory),
            chooseRoutes: (request) => chooseRoutes(inventory, openRouteReader(access(), inventory), request),
            watchServices: (watched) => watchServices(access(), inventory, watched),
            faults: () => openFaultControl(remote, access(), inventory, timeout),
            ownCertificates: () => ownCertificates(access(), inventory),
            tokenExpiry: () => access().tokenExpiry,
        });
    } finally {
        ssh.close();
    }
}

/** The host that a command's argument and `--selector` select. Only the selector needs the API. @throws ConfigError */
export async function selectedHost<Named extends string | undefined>(
    named: Named,
    options: ClusterOptions & { readonly selector?: string },
    io: Io,
): Promise<Named | string> {
    const { selector } = options;
    if (selector === undefined) return named;
    return withCluster(options, io, (cluster) => resolveOneHost(named, selector, cluster), REFUSES.none);
}

/** Builds a run's session from the options. */
export function sessionOf(options: SessionOptions, io: Io): Session {
    const { dryRun = false, verbose = false, yes = false, takeOver = false, notifier, supervisor } = options;
    const format = dataFormat(options);
    return {
        io,
        stop: supervisor?.stop ?? new StopRequest(),
        dryRun,
        verbose,
        yes,
        takeOver,
        notifier,
        supervisor,
        format,
        keepConsent: (entries, inventory) => keepConsent(entries, inventory, options.cluster, io),
        proberOptions: proberOptionsOf(options),
        startProber: options.probe
            ? (folder, write) => startProber(folder, { ...options, probe: true }, write)
            : undefined,
    };
}

/**
 * Like {@link sessionOf}, but chooses the applications to measure, and does not probe the API through a tunnel, whose
 * host reboots too and would cause false failures.
 */
export async function probedSession(cluster: MaintenanceCluster, options: SessionOptions, io: Io): Promise<Session> {
    const session = sessionOf(options, io);
    if (session.startProber === undefined) return session;
    const checkRoute = async (): Promise<boolean> => {
        if (!(await cluster.isApiRelayed?.())) return false;
        io.stderr.write(
            `quorate: warning: API availability will not be measured: ${RELAYED}; run \`quorate probe\` on a machine that reaches it\n`,
        );
        return true;
    };
    let isIndirect = await checkRoute();
    return {
        ...session,
        previewMeasurement: () => routesOfRun(cluster, options, (line) => io.stderr.write(line)),
        async startProber(folder, write, judge) {
            // Check again: a run that resumes during its own API outage learns the route only when the API is back.
            isIndirect ||= await checkRoute();
            const choice = await routesOfRun(cluster, options, write, folder);
            const services = await servicesOfRun(cluster, choice, folder, judge);
            return startProber(folder, { ...options, probe: true }, write, {
                choice,
                withoutApi: isIndirect,
                services,
            });
        },
    };
}

/** The session of a new rolling run. @throws ConfigError for a CA file of the prober that cannot be read */
export async function newRunSession(cluster: MaintenanceCluster, options: RunOptions, io: Io): Promise<Session> {
    await checkCertificates(options, io);
    return probedSession(cluster, options, io);
}

/** Runs a job that needs only SSH, and sets the exit status. */
export async function runOnHosts(
    options: SessionOptions,
    io: Io,
    job: (cluster: SshCluster, jobs: typeof actions) => Job<Context> | Promise<Job<Context>>,
): Promise<void> {
    const code = await withHosts(options, io, async ({ inventory, remote }) => {
        const recovery = openRecoveryPorts(remote, inventory, options.timeout);
        return run(await job({ inventory, recovery }, actions), sessionOf(options, io));
    });
    io.exit(code);
}

/** `quorate reboot`; returns the exit status. */
export async function rebootCluster(
    cluster: MaintenanceCluster,
    options: RebootRequest & RunOptions,
    io: Io,
): Promise<number> {
    const job = options.verifyPower ? actions.verifyPowerJob : actions.rebootJob;
    return run(job(cluster, await resolveHosts(options, cluster), io), await newRunSession(cluster, options, io));
}

/** `quorate upgrade`; returns the exit status. */
export async function upgradeCluster(
    cluster: MaintenanceCluster,
    options: UpgradeRequest & RunOptions,
    io: Io,
): Promise<number> {
    const job = actions.upgradeJob(cluster, await resolveHosts(options, cluster), io);
    return run(job, await newRunSession(cluster, options, io));
}

/** `quorate certs renew`; returns the exit status. */
export async function renewCerts(
    cluster: MaintenanceCluster,
    options: CertsRequest & RunOptions,
    io: Io,
): Promise<number> {
    const request = await resolveHosts(options, cluster);
    refuseUnknownHosts(request.host, cluster.inventory);
    // Renewing expired certificates restarts all control planes at once, so an operator has to start it.
    if (!options.unattended && (await actions.needsExpiredRenewal(cluster, request.host)))
        return run(actions.expiredCertificatesJob(cluster, request), sessionOf({ ...options, probe: false }, io));
    if (options.clusterFile && cluster.inventory.foundingId === undefined) throw incompleteFileError("certs renew");
    const isNamed = !options.unattended && request.host.length > 0;
    const action = isNamed && namesDrainedHost(request.host, await knownDrains(cluster)) ? CERTS_DRAINED : undefined;
    // No application's fault may stop a timer's renewal: expired certificates would stop every application.
    const chooseNone = async () => ({ routes: [], unmeasured: ["applications during a timer's renewal"] });
    const session = options.unattended
        ? newRunSession({ ...cluster, chooseRoutes: chooseNone }, { budgetOutage: ANY_OUTAGE, ...options }, io)
        : newRunSession(cluster, options, io);
    return run(actions.certsJob(cluster, request, io, action), await session);
}

/**
 * After a "yes" to losses, offers to save their entries, so that later runs and timers need no consent. A stack's file is
 * the operator's to edit. Never throws.
 * @param path of the cluster file, if there is one
 */
async function keepConsent(
    entries: readonly string[],
    inventory: Pick<ClusterInventory, "installer" | "disposable">,
    path: string | undefined,
    io: Io,
): Promise<void> {
    const say = (text: string) => void io.stderr.write(`quorate: ${text}\n`);
    const set = remediesFor(inventory).setKey(disposableLines([...(inventory.disposable ?? []), ...entries]));
    if (path === undefined) return say(`to accept these losses in every run, ${set}`);
    const question = `To accept these losses in every run, add ${entries.join(", ")} to \`disposable\` in ${path}? `;
    if (!isYes((await io.ask?.(question)) ?? "")) return;
    try {
        say(saveDisposable(path, entries));
    } catch (error) {
        say(`warning: ${errorLine(error)}; ${set}`);
    }
}
