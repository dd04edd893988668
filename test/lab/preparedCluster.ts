import assert from "node:assert/strict";
import path from "node:path";
import type { Context } from "mocha";
import { findHost } from "../../lab/topology";
import { type ClusterLab, orSkip } from "./clusterLab";
import { TYPESCRIPT } from "../runner/typescript";

const DRIVER = [...TYPESCRIPT, path.join(__dirname, "clusterStackDriver.ts")];

/** Hosts by their names, with the traits of each as a list with commas. */
export type HostTraits = Readonly<Record<string, string>>;

/**
 * For a `before`: the lab with new hosts, and the stack of a cluster of those of them that `members` names; nothing is made
 * on them yet. Nothing stands before its ingress. Skips the tests where no lab can run. Stop the lab after them.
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

/** New hosts; those with the same traits start together. */
export async function startHosts(lab: ClusterLab, hosts: HostTraits): Promise<void> {
    for (const traits of new Set(Object.values(hosts))) {
        const alike = Object.keys(hosts).filter((name) => hosts[name] === traits);
        const { status, stderr } = await lab.lab("reset", ...alike, "--traits", traits);
        assert.equal(status, 0, stderr);
    }
}

/** The stack of a cluster of these hosts, with nothing before its ingress. */
export async function writeStack(lab: ClusterLab, members: readonly string[]): Promise<void> {
    const names = members.filter((name) => findHost(name).role !== "bastion");
    const { status, stderr } = await lab.inNamespace(["node", ...DRIVER, names.join(",")]);
    assert.equal(status, 0, stderr);
    lab.configure((cluster) => ({ ...cluster, endpoint: { ...cluster.endpoint, ingress: [] } }));
    await lab.readEnvironment();
}

/** `pulumi up` that ends well. Afterwards `quorate` and `kubectl` know the cluster as it is then. @param variables as NAME=VALUE */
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
