import { existsSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { replaceFile } from "../../base/replaceFile";
import type { RunFault } from "../../ports/unattended";
import { readRun, runIds } from "../journal/runFolder";

/**
 * Marker files in a run's directory: the run is unattended; it has a fault that is not published to the cluster yet;
 * that fault is published.
 */
const [MARKER, PENDING_FAULT, FAULT] = ["unattended", "fault.pending", "fault"];

/** Runs that stay on disk, and how many of them keep the prober's samples, which are by far their largest file. */
const KEPT = { runs: 30, samples: 2 };

/** The unattended runs of one cluster on this machine. An operator's runs are never rolled back or deleted. */
export class OwnRuns {
    /** @param runs directory of all runs */
    constructor(private readonly runs: string) {}

    /** Marks a run as unattended. Call it before the run changes anything. */
    add(runId: string): void {
        replaceFile(join(this.runs, runId, MARKER), "");
    }

    /** Newest first. */
    list(): string[] {
        return this.having(MARKER);
    }

    /**
     * Whether a run has neither finished nor stopped at a fault. Only the lock shows whether its process is still
     * alive.
     */
    isUnfinished(runId: string): boolean {
        if (this.has(runId, PENDING_FAULT) || this.has(runId, FAULT)) return false;
        return readRun(this.runs, runId).at(-1)?.kind !== "end";
    }

    /** Whether a run has stopped early with all hosts in service. No other run takes over the lock from such a run. */
    hasStopped(runId: string): boolean {
        const last = readRun(this.runs, runId).at(-1);
        return last?.kind === "end" && last.outcome === "stopped";
    }

    /** Stores a fault on disk until it is published to the cluster, because the fault may be that the API is down. */
    saveFault({ runId, reason }: RunFault): void {
        replaceFile(join(this.runs, runId, PENDING_FAULT), reason);
    }

    pendingFault(): RunFault | undefined {
        const [runId] = this.having(PENDING_FAULT);
        return runId ? { runId, reason: readFileSync(join(this.runs, runId, PENDING_FAULT), "utf8") } : undefined;
    }

    markPublished({ runId }: RunFault): void {
        if (this.has(runId, PENDING_FAULT))
            renameSync(join(this.runs, runId, PENDING_FAULT), join(this.runs, runId, FAULT));
    }

    /**
     * Deletes old runs and their samples. Call it only while holding the lock, so that no other run has a host in
     * progress.
     */
    prune(current: string): void {
        const all = [...new Set([current, ...this.list()])].map((runId) => join(this.runs, runId));
        const samples = all.slice(KEPT.samples).map((run) => join(run, "availability", "samples.ndjson"));
        for (const path of [...samples, ...all.slice(KEPT.runs)]) rmSync(path, { recursive: true, force: true });
    }

    private having(file: string): string[] {
        return runIds(this.runs).filter((runId) => this.has(runId, file));
    }

    private has(runId: string, file: string): boolean {
        return existsSync(join(this.runs, runId, file));
    }
}
