import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { setTimeout } from "node:timers/promises";
import type { ClusterInventory } from "../../model/inventory";
import { kubeconfigPath } from "../environment";
import { privateKeyPath } from "../hosts";
import { sshConfigPath } from "../hosts/keys";
import { type Finished, finish, run, runInteractive, throwIfStopping } from "../process";
import { statePath } from "../settings";
import { outputsPath } from "./cluster";
import { isHealthy } from "./health";
import { ORDINARY } from "./ordinaryApplication";
import { projectDirectory } from "./pulumi";
import { applicationHost, probeOptions } from "./workloadsConfig";

const PAUSE_MS = 1_000;
const PROGRAM = path.join(projectDirectory, "dist/maintenance/cli/main.js");

/** Exists only for a cluster that quorate has not created. */
const clusterFilePath = (): string => statePath("cluster.yaml");
const ownAccess = (): string[] => ["--kubeconfig", kubeconfigPath(), "--ssh-config", sshConfigPath()];

/** The body of the lab's POSTs. Without one, Skipper would retry a POST that finds no pod. */
export const PROBE_BODY_FILE: string = path.join(projectDirectory, "lab/cluster/probeBody.json");

/** Options of a run that make half of its prober's ingress requests POSTs. */
export const GETS_AND_POSTS: readonly string[] = [
    ...["--probe-method", "GET,POST", "--probe-content-type", "application/json"],
    ...["--probe-body-file", PROBE_BODY_FILE],
];

/** Whether the lab has a cluster, because an `up` has finished. */
export function hasCluster(): boolean {
    return existsSync(outputsPath()) || existsSync(clusterFilePath());
}

/** Writes the cluster file of a cluster that quorate has not created, for the other functions here. */
export async function discoverCluster(balancers: readonly string[]): Promise<void> {
    const words = [PROGRAM, "discover", ...balancers.flatMap((host) => ["--balancer", host]), ...ownAccess()];
    await writeFile(clusterFilePath(), await run(process.execPath, words));
}

/** `quorate status` of the lab's cluster on this terminal. @returns its exit code: 0 healthy, 4 not */
export async function clusterStatus(): Promise<number> {
    return quorate("status");
}

/**
 * Waits until `quorate status` is healthy, or `deadlineMs` has passed. Load balancers, for example, need two checks
 * before they use a new ingress pod. @returns the last result
 */
export async function awaitHealthy(deadlineMs: number): Promise<Finished> {
    const deadline = Date.now() + deadlineMs;
    for (;;) {
        const status = await finish(process.execPath, quorateArguments("status"));
        if (isHealthy(status) || Date.now() >= deadline) return status;
        throwIfStopping();
        await setTimeout(PAUSE_MS);
    }
}

/**
 * Runs `quorate reboot` on the lab's hosts, with HTTPS GETs and POSTs to the ordinary application, and reads, writes
 * and a watch of the API.
 * @param options further options for the command
 * @returns its exit code
 */
export async function rebootCluster(options: readonly string[]): Promise<number> {
    return underLoad("reboot", options);
}

/** `quorate upgrade` under the same load as {@link rebootCluster}. @returns its exit code */
export async function upgradeCluster(options: readonly string[]): Promise<number> {
    return underLoad("upgrade", options);
}

/** Whether the cluster runs the release that its stack declares. */
export async function hasNothingToUpgrade(): Promise<boolean> {
    const { stdout } = await finish(process.execPath, quorateArguments("upgrade", "--dry-run", "--reboot", "never"));
    return stdout.startsWith("Nothing to upgrade");
}

/** Adds `--no-snapshot` if the cluster has no snapshot policy. @param outputs the stack's outputs, as JSON */
export function withSnapshotOption(options: readonly string[], outputs: string): readonly string[] {
    const { inventory } = JSON.parse(outputs) as { inventory?: Partial<ClusterInventory> };
    return inventory?.snapshotPolicy || options.includes("--no-snapshot") ? options : ["--no-snapshot", ...options];
}

async function underLoad(command: string, options: readonly string[]): Promise<number> {
    const route = ["--ingress-host", applicationHost, "--ingress-path", "/hostname"];
    const methods = options.some((option) => option.startsWith("--probe-method")) ? [] : GETS_AND_POSTS;
    const probe = options.includes("--no-probe") ? [] : [...probeOptions(100, ORDINARY.host, "https"), ...methods];
    return quorate(command, "--yes", ...withDefaults([...route, ...probe], options));
}

/** Adds those of the defaults, pairs of an option and its value, that are not given. quorate warns of a repeated option. */
export function withDefaults(defaults: readonly string[], options: readonly string[]): string[] {
    const given = new Set(options.map((word) => word.split("=")[0]));
    return [...defaults.filter((_, index) => !given.has(defaults[index - (index % 2)])), ...options];
}

/** Runs the compiled CLI on the lab's cluster, attached to this terminal. */
async function quorate(command: string, ...options: readonly string[]): Promise<number> {
    return runInteractive(process.execPath, quorateArguments(command, ...options));
}

function quorateArguments(command: string, ...options: readonly string[]): string[] {
    const source = existsSync(clusterFilePath())
        ? ["--cluster", clusterFilePath(), ...ownAccess()]
        : ["--outputs", outputsPath(), "--identity", privateKeyPath()];
    return [PROGRAM, command, ...source, ...options];
}
