import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Duration } from "../../../model/duration";
import { StoredFormatError } from "../../../model/storedFormat";
import { appendWholeTo } from "../../base/appendWhole";
import { errorLine, InterruptedError, LockHeldError, RefusedError } from "../../base/errors";
import type { RollingContext } from "../../phases/hostScope";
import { holderText, type LeaseRecord, parseHolder, type RunLease } from "../../ports/runStore";
import { lockableHosts, type RecoveryPorts } from "../../ports/recoveryPorts";
import { runsFolder } from "../journal/runFolder";
import type { Session } from "../session";
import { HostLock, type HostLockRequest, lockState, type LockState, type Operation, refuseHostLock } from "./hostLock";
import { isAliveHere, keepRenewing, lockForPulumiStep, ownHolder, seemsLive, takeLock } from "./lease";
import { RunLock } from "./runLock";

/**
 * Which parts of the cluster lock a run takes: the Lease, the host lock (a file on control planes and etcd hosts), or
 * neither. Every kind but `none` is refused while another run holds either part.
 */
export type LockRequest =
    /**
     * These kinds take only the Lease. `lease` keeps it after a failure, for a resume. `up` is for a step of `pulumi
     * up`: it waits for the other steps, borrows the Lease from a stopped run, and always releases it. `transient` is
     * for a run that leaves nothing to resume, so the next run may take the Lease from a dead holder.
     */
    | {
          readonly kind: "lease" | "up" | "transient";
          readonly lease: RunLease;
          /** Whether it may borrow the Lease from a run that has stopped half-way. */
          readonly borrows?: true;
          /** @throws LockHeldError while a host has a host lock */
          refuseHostLock(): Promise<void>;
      }
    /** The host lock, which a failed run keeps, and the Lease if the API allows it. */
    | { readonly kind: "hosts"; readonly ports: RecoveryPorts; readonly operation: Operation }
    /** The cluster is destroyed, and its locks with it. */
    | { readonly kind: "none" };

/** The request for a cluster's Lease, through these ports. */
export function leaseRequest(
    kind: "lease" | "up" | "transient",
    { inventory, ports }: Omit<RollingContext, "settings">,
): LockRequest {
    const read = (host: string) => ports.hosts.hostLock(host);
    return { kind, lease: ports.lease, refuseHostLock: () => refuseHostLock(lockableHosts(inventory), read) };
}

interface Holder {
    readonly clusterName: string;
    readonly runId: string;
    /** Whether the run has changed nothing yet. */
    readonly isNew: boolean;
}

/**
 * The cluster lock has two parts: a Lease in the API, and a file on the control planes and etcd hosts (the host lock),
 * which works while the API is down.
 */
export class ClusterLock {
    private lease: RunLock | undefined;
    private hostLock: HostLock | undefined;
    private isInOutage = (): Promise<boolean> => Promise.resolve(false);
    private found: LockState = { storedState: new Map(), failures: new Map(), interrupted: undefined, replaced: [] };

    constructor(
        private readonly request: LockRequest,
        private readonly holder: Holder,
        private readonly session: Session,
    ) {}

    /**
     * Reads the host locks, and changes nothing.
     * @throws LockHeldError or RefusedError for a lock that blocks this run
     */
    async inspect(): Promise<LockState> {
        const { request } = this;
        if (request.kind === "hosts")
            this.found = lockState(await request.ports.survey(), request.operation, this.session.takeOver === true);
        else if (request.kind !== "none") await request.refuseHostLock();
        return this.found;
    }

    /**
     * Plans without taking the lock, and warns if a live run holds it. That run's hosts look broken, so a refusal then
     * names the run instead of them.
     * @throws RefusedError
     */
    async planUnlocked<T>(plan: () => Promise<T>): Promise<T> {
        const record = await this.readLease().catch(() => undefined);
        if (record === undefined || !seemsLive(record)) return plan();
        const held = `the cluster is under maintenance by ${record.holder}, since ${record.acquiredAt.toISOString()}`;
        const planned = await plan().catch((error: unknown) => {
            if (!(error instanceof RefusedError)) throw error;
            const next = "nothing was changed; wait until that run has finished, then run again";
            throw new RefusedError(error.subject, [held], next);
        });
        this.warn(`${held}; this plan may change, and cannot start until that run has finished`);
        return planned;
    }

    /**
     * For a run that stops the API itself: it keeps the lock meanwhile, and can be resumed on the same machine.
     * @throws LockHeldError while another process of the run is alive
     */
    expectOutage(runDirectory: string, isInOutage: () => Promise<boolean>): void {
        const isAlone = takeLocalLock(runDirectory, this.holder.runId);
        this.isInOutage = async () => (isAlone || this.lease !== undefined) && isInOutage();
    }

    /** Takes the Lease and renews it during the work, which calls {@link release} unless it leaves something half done. @throws LockHeldError */
    async hold<T>(work: () => Promise<T>): Promise<T> {
        const { request } = this;
        const opened = request.kind === "hosts" ? await request.ports.lease().catch(this.continueWithout) : undefined;
        let stopRenewing: (() => void) | undefined;
        try {
            this.lease = await this.takeLease(opened?.store);
            stopRenewing = this.lease && keepRenewing(this.lease);
            return await work();
        } finally {
            // If this fails, the next run takes the Lease once it has expired. A recovery does not wait for an API that may stay down.
            const timeout = request.kind === "hosts" ? Duration.seconds(5) : undefined;
            if (request.kind !== "lease") await this.lease?.release(timeout).catch(() => undefined);
            stopRenewing?.();
            opened?.close();
        }
    }

    /**
     * Takes the host lock, and replaces the locks that {@link inspect} has found may be taken over.
     * @throws LockHeldError
     */
    async lockHosts(wanted: HostLockRequest): Promise<void> {
        if (this.request.kind !== "hosts") return;
        this.hostLock = await HostLock.acquire(this.request.ports, wanted, this.holder.runId, this.found);
    }

    /**
     * Runs a change, and checks before each of its commands that this run still holds the lock.
     * @throws LockLostError
     */
    guard<T>(change: () => Promise<T>): Promise<T> {
        // A restore replaces the Lease together with all other data.
        return (this.request.kind === "hosts" ? this.hostLock : this.lease)?.guard(change) ?? change();
    }

    /** @param timeout how long the release of a Lease is retried */
    async release(timeout?: Duration): Promise<void> {
        if (this.request.kind === "lease") return this.lease?.release(timeout);
        await this.hostLock?.release().catch((error: unknown) => {
            const next = `release it with \`quorate unlock --run ${this.holder.runId}\` once the host is reachable`;
            this.warn(`the host lock is left behind (${errorLine(error)}); ${next}`);
        });
    }

    private async readLease(): Promise<LeaseRecord | undefined> {
        const { request } = this;
        if (request.kind === "none") return undefined;
        if (request.kind !== "hosts") return request.lease.read();
        const opened = await request.ports.lease();
        return opened?.store.read().finally(() => opened.close());
    }

    private async takeLease(overSsh: RunLease | undefined): Promise<RunLock | undefined> {
        const { request, session } = this;
        const { io, stop } = session;
        const { clusterName, runId, isNew } = this.holder;
        const isTransient = request.kind === "transient";
        const purpose = {
            runId,
            isNew,
            isTransient,
            borrows: "borrows" in request,
            stop,
            isInOutage: () => this.isInOutage(),
            runs: () => runsFolder(clusterName, io.environment),
        };
        if (request.kind === "none") return undefined;
        if (request.kind !== "hosts")
            return (request.kind === "up" ? lockForPulumiStep : takeLock)(request.lease, purpose, io);
        if (overSsh === undefined) return undefined;
        const store = bestEffortLease(overSsh, this.warnWithout);
        return takeLock(store, { ...purpose, borrows: !request.operation.isRoutine }, io).catch(this.continueWithout);
    }

    /**
     * A recovery continues without the Lease, unless a live run holds it. A Lease in a newer format may belong to a
     * live run, so it stops the recovery too.
     */
    private readonly continueWithout = (error: unknown): undefined => {
        const isRoutine = this.request.kind === "hosts" && this.request.operation.isRoutine;
        const stops = [LockHeldError, StoredFormatError, InterruptedError].some((kind) => error instanceof kind);
        if (isRoutine || stops) throw error;
        this.warnWithout(error);
    };

    private readonly warnWithout = (error: unknown): void =>
        this.warn(`cannot take the maintenance Lease (${errorLine(error)}); continuing with the host lock alone`);

    private warn(line: string): void {
        this.session.io.stderr.write(`quorate: warning: ${line}\n`);
    }
}

/**
 * Mutual exclusion between two processes of one run, for when the API and its Lease are down. Each process appends its
 * identity to a file in the run's directory, and the first live one in that file wins.
 * @returns whether all earlier processes are known to be dead; false if one ran on another machine
 * @throws LockHeldError if one is alive
 */
export function takeLocalLock(directory: string, runId: string): boolean {
    const path = join(directory, "processes");
    const own = ownHolder(runId);
    appendWholeTo(path, `${holderText(own)}\n`, 0o600);
    const lines = readFileSync(path, "utf8").split("\n");
    const earlier = lines.slice(0, lines.lastIndexOf(holderText(own)));
    const alive = earlier.find(isAliveHere);
    if (alive === undefined) return earlier.every((line) => parseHolder(line)?.machine === own.machine);
    const next = `wait until that process has finished, or stop it; if it is not quorate, delete ${path}`;
    throw new LockHeldError(alive, undefined, next);
}

/** The resourceVersion of a record that could not be written yet. */
const UNWRITTEN = "";

/**
 * The Lease for an API that may reject all writes, because of a webhook or an etcd alarm ("database space exceeded").
 * No other process can take it then either, so it counts as acquired, and a renewal writes it as soon as that is
 * possible. Only for commands that also check the host locks.
 * @param warn called with the first rejection
 */
export function bestEffortLease(store: RunLease, warn: (error: unknown) => void): RunLease {
    let state: "untried" | "refused" | "written" = "untried";
    const attempt = async (write: Promise<LeaseRecord | undefined>, otherwise: LeaseRecord) => {
        try {
            const written = await write;
            if (written !== undefined) state = "written";
            return written;
        } catch (error) {
            // Once the Lease was written, other processes can see it, so a failed write such as its release is an
            // error.
            if (state === "written") throw error;
            if (state === "untried") warn(error);
            state = "refused";
            return otherwise;
        }
    };
    const create = (record: Omit<LeaseRecord, "resourceVersion">) =>
        attempt(store.create(record), { ...record, resourceVersion: UNWRITTEN });
    return {
        read: () => store.read(),
        create,
        replace: (record) =>
            record.resourceVersion === UNWRITTEN ? create(record) : attempt(store.replace(record), record),
    };
}
