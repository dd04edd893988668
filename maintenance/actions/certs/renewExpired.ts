import { Duration } from "../../../model/duration";
import { StoredFormatError } from "../../../model/storedFormat";
import { ApiError } from "../../ports/apiErrors";
import { RemoteError } from "../../adapters/ssh/remote";
import { errorLine, RefusedError, unlessLockLost } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { onAllHosts } from "../../base/concurrently";
import { until } from "../../base/until";
import { parseWindow } from "../../base/window";
import { type HostCertificates, NEEDED_TO_SERVE, API_SERVING_CERTIFICATE } from "../../ports/certificates";
import { serverHosts, servingHosts } from "../../ports/recoveryPorts";
import { lockedCommand } from "../../ports/restore";
import { remediesFor } from "../../ports/distributions/distribution";
import { type Action, RESUME } from "../../engine/action";
import type { RunPlan } from "../../engine/plan";
import { hostJob, type Job } from "../../engine/run";
import type { MaintenanceCluster, SshCluster } from "../../engine/session";
import { readCertificates } from "../../checks/facts/disruption/readCertificates";
import { expiredHosts, noQuorumAdvice } from "../../phases/etcd/preflight";
import { reportFor } from "../../phases/etcd/swapData";
import type { RecoveryContext, Scope } from "../../phases/hostScope";

// Renews certificates that have already expired, so that the API is down. It works over SSH alone, and takes the host
// lock (a file on the hosts) because the Lease is unavailable.

const SUBJECT = "renewal of expired certificates";

/**
 * While most etcd members are unreachable or have no data, no API server becomes ready; the renewal then only prepares
 * `quorate recover`.
 */
type RenewalContext = RecoveryContext<{ readonly lacksQuorum: boolean }>;

async function renewHost(scope: Scope<RenewalContext>, host: string): Promise<void> {
    const { certificates, clock } = scope.ports;
    await certificates.renewInPlace(host, reportFor(scope, host)).catch(async (error: unknown) => {
        if (!scope.settings.lacksQuorum || !(error instanceof RemoteError) || error.exit === undefined) throw error;
        if (expiredHosts({ [host]: await certificates.onHost(host) }, NEEDED_TO_SERVE, clock.now()).length > 0)
            throw error;
        scope.progress.warn(errorLine(error));
    });
}

const prepare: Phase<Scope<RenewalContext>> = {
    name: "prepare-certificates",
    purpose: "check",
    title: () => "check the CAs, and sign the kubelets' certificates",
    run: ({ batch, ports }) =>
        onAllHosts(batch, (host) => ports.certificates.prepare(host)).catch((error: unknown) => {
            throw new RefusedError(SUBJECT, [unlessLockLost(error)], "nothing was stopped; fix this and run again");
        }),
};

const renew: Phase<Scope<RenewalContext>> = {
    name: "renew-in-place",
    purpose: "change",
    title: () => "renew the certificates, and restart etcd, the API servers and the kubelets",
    run: (scope) => onAllHosts(scope.batch, (host) => renewHost(scope, host)),
};

const awaitApi: Phase<Scope<RenewalContext>> = {
    name: "api-ready",
    purpose: "proof",
    title: () => "wait for an API server",
    shouldRun: ({ settings }) => !settings.lacksQuorum,
    async run({ inventory, ports }) {
        await until({
            what: "an API server to be ready",
            deadline: Duration.seconds(60),
            clock: ports.clock,
            observe: () => servingHosts(inventory, ports),
            satisfied: (hosts) => hosts.length > 0,
            describe: () => "none is ready",
        });
    },
};

/**
 * `quorate certs renew` when no API server responds. All hosts with expired certificates are renewed at once, since
 * they serve no clients.
 */
export const RENEW_EXPIRED: Action<RenewalContext> = {
    name: "certs-expired",
    noun: SUBJECT,
    command: "quorate certs renew",
    where: "after certificates have expired",
    resumeCommand: RESUME,
    sequences: {
        renew: { lockstep: true, rollback: "always", away: [[prepare]], change: renew, back: [[awaitApi]] },
    },
};

/** Whether the API cannot be used because certificates of these hosts have expired, or their renewal was interrupted. Empty means all hosts. */
export async function needsExpiredRenewal(cluster: MaintenanceCluster, hosts: readonly string[]): Promise<boolean> {
    const locks = [...(await cluster.recovery.survey()).storedState.values()].flatMap(({ claim }) => claim ?? []);
    if (locks.some((lock) => lockedCommand(lock) === RENEW_EXPIRED.command)) return true;
    try {
        await cluster.ports(undefined, () => undefined).lease.read();
        return false;
    } catch (error) {
        // An API server that rejects the request is up.
        if (error instanceof StoredFormatError || (error instanceof ApiError && error.code < 500)) return false;
        return (await findExpired(cluster, hosts)).expired.length > 0;
    }
}

/** The job that renews expired certificates over SSH. @param request an empty `host` list means all hosts */
export function expiredCertificatesJob(
    cluster: SshCluster,
    request: { readonly host: readonly string[]; readonly window?: string | undefined },
): Job<RenewalContext> {
    const { inventory } = cluster;
    // May run while any other interrupted command holds the host lock: none of them can restart a server with expired
    // certificates.
    return hostJob(cluster, { command: RENEW_EXPIRED.command, unblocks: /^/ }, async ({ replaced, storedState }) => {
        const { expired, found } = await findExpired(cluster, request.host);
        if (!replaced.some((lock) => lockedCommand(lock) === RENEW_EXPIRED.command))
            await refuseWhileServing(cluster, found);
        const roles = Map.groupBy(
            inventory.hosts.filter(({ name }) => expired.includes(name)),
            ({ role }) => role,
        );
        const data: RunPlan = {
            steps: [...roles].map(([role, hosts]) => ({ role, hosts: hosts.map(({ name }) => name) })),
            skipped: [],
        };
        const { members } = inventory.etcd;
        const remains = await Promise.all(
            members
                .filter(({ host }) => storedState.has(host))
                .map(({ host }) => cluster.recovery.recovery.remains(host)),
        );
        const lacksQuorum = remains.filter((each) => each.data !== undefined).length * 2 <= members.length;
        return {
            action: RENEW_EXPIRED,
            settings: { lacksQuorum },
            hostLock: lacksQuorum ? { hosts: [...storedState.keys()] } : {},
            steps: expired.length === 0 ? [] : [{ sequence: "renew", hosts: expired }],
            window: request.window === undefined ? undefined : parseWindow(request.window),
            text: `Would renew certificates over SSH: no API server responds, and certificates of ${expired.join(", ")} have expired.\nThe API servers, etcd members and kubelets of these hosts restart at the same time; pods keep running.`,
            data,
            result: () => ({
                text: lacksQuorum
                    ? `the certificates are renewed, but most etcd members are unreachable or have no data; ${noQuorumAdvice(remediesFor(cluster.inventory))}`
                    : `the API responds again; if the certificate in your kubeconfig has expired too, ${remediesFor(cluster.inventory).renewKubeconfig}; then run \`quorate certs renew --within 30d\` for the other hosts`,
            }),
        };
    });
}

async function findExpired({ inventory, recovery }: SshCluster, hosts: readonly string[]) {
    const found = await readCertificates(serverHosts(inventory), recovery);
    const expired = expiredHosts(found, NEEDED_TO_SERVE, recovery.clock.now());
    return { found, expired: expired.filter((host) => hosts.length === 0 || hosts.includes(host)) };
}

/**
 * Refuses if an API server is still serving. It may only be unreachable from this machine, and the renewal would stop
 * it.
 */
async function refuseWhileServing({ inventory, recovery }: SshCluster, found: HostCertificates): Promise<void> {
    const rejected = expiredHosts(found, [API_SERVING_CERTIFICATE], recovery.clock.now());
    const serving = (await servingHosts(inventory, recovery)).filter((host) => !rejected.includes(host));
    if (serving.length === 0) return;
    const next = "nothing was changed; run it on a machine that reaches the API, where hosts are renewed one at a time";
    throw new RefusedError(SUBJECT, [`the API responds on ${serving.join(", ")}, but not from here`], next);
}
