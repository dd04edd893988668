import assert from "node:assert/strict";
import path from "node:path";
import type { Context } from "mocha";
import { findHost } from "../../lab/topology";
import { type ClusterLab, orSkip } from "./clusterLab";
import { TYPESCRIPT } from "../runner/typescript";

const DRIVER = [...TYPESCRIPT, path.join(__dirname, "clusterStackDriver.ts")];

/** Each host's traits as a comma-separated list, by host name. */
export type HostTraits = Readonly<Record<string, string>>;

/**
 * Call this in a `before`, and stop the lab after the tests. Starts new hosts and writes the stack for a cluster of
 * `members`, without ingress forwarding. It does not run `pulumi up`. Skips the tests if no lab can run.
 */
export async function preparedCluster(
    context: Context,
    lab: ClusterLab,
    hosts: HostTraits,
    members = Object.keys(hosts),
): Promise<void> {
    await orSkip(context);
    await lab.start();
    await startHosts(lab, hosts);
    await writeStack(lab, members);
}

/** Starts new hosts. Hosts with the same traits start in parallel. */
export async function startHosts(lab: ClusterLab, hosts: HostTraits): Promise<void> {
    for (const traits of new Set(Object.values(hosts))) {
        const alike = Object.keys(hosts).filter((name) => hosts[name] === traits);
        const { status, stderr } = await lab.lab("reset", ...alike, "--traits", traits);
        assert.equal(status, 0, stderr);
    }
}

/** Writes the stack for a cluster of these hosts, without ingress forwarding. */
export async function writeStack(lab: ClusterLab, members: readonly string[]): Promise<void> {
    const names = members.filter((name) => findHost(name).role !== "bastion");
    const { status, stderr } = await lab.inNamespace(["node", ...DRIVER, names.join(",")]);
    assert.equal(status, 0, stderr);
    lab.configure((cluster) => ({ ...cluster, endpoint: { ...cluster.endpoint, ingress: [] } }));
    await lab.readEnvironment();
}

/**
 * Runs `pulumi up`, which must succeed, and saves its outputs for `quorate` and `kubectl`.
 * @param variables as NAME=VALUE
 */
export async function applied(
    lab: ClusterLab,
    ...variables: readonly string[]
): Promise<{ readonly stdout: string; readonly seconds: number }> {
    const started = Date.now();
    const { status, stdout, stderr } = await lab.program(...variables, ...lab.upWords);
    assert.equal(status, 0, stderr + stdout);
    await lab.saveOutputs();
    return { stdout, seconds: (Date.now() - started) / 1000 };
}
