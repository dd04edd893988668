import { Duration } from "../../model/duration";
import { MEMBER_COMMANDS } from "../../model/installers";
import { openApiCaller } from "../adapters/kubernetes/client/apiCaller";
import { apiServers } from "../adapters/kubernetes/client/kubeconfig";
import type { StackOutputs } from "../adapters/pulumi/stackOutputs";
import type { Remote, Tunnels } from "../adapters/ssh/remote";
import type { Io } from "../base/io";
import { RefusedError } from "../base/errors";
import { type FileDifference, UPDATE_FILE } from "../ports/fileDifference";
import { compareWithCluster, type Comparison } from "../discover/differences";
import { identifyingRemote } from "../discover/identifyingRemote";
import { distributionOf } from "../ports/distributions/distribution";
import { accessTo } from "./clusterAccess";
import type { ClusterOptions } from "./options/commonOptions";

/** Which differences stop a command; the others are warnings. */
export const REFUSES = {
    all: () => true,
    /**
     * Only differences that affect etcd's data. For commands that need only SSH: wrong Nodes may be what a restore has
     * to repair.
     */
    data: ({ affectsData }: FileDifference) => affectsData,
    /** No difference stops the command, because an interrupted run must always be able to finish. */
    none: () => false,
} as const;

/** Short, because snapshots and restores do not wait for an API that is down. */
const API_TIMEOUT = Duration.seconds(3);

/** Compares a cluster file with its cluster; a stack has no differences. Never fails. */
export async function compareClusterFile(
    outputs: StackOutputs,
    remote: Remote & Tunnels,
    options: Omit<ClusterOptions, "format">,
    io: Io,
): Promise<Comparison> {
    const { inventory } = outputs;
    if (distributionOf(inventory).pinsHosts) return { differences: [], verified: [] };
    const api = () => {
        const access = accessTo(outputs, options, io.environment, remote);
        return openApiCaller(access, apiServers(access, inventory), options.explicitTimeout ?? API_TIMEOUT);
    };
    return compareWithCluster(inventory, { remote, api, timeout: options.timeout });
}

/** Compares a cluster file with its cluster, and returns connections that reach only identified hosts. @throws as {@link requireMatch} */
export async function matchedRemote(
    outputs: StackOutputs,
    remote: Remote & Tunnels,
    options: Omit<ClusterOptions, "format">,
    io: Io,
    refuses: (difference: FileDifference) => boolean,
): Promise<Remote & Tunnels> {
    const { inventory } = outputs;
    if (distributionOf(inventory).pinsHosts) return remote;
    const comparison = await compareClusterFile(outputs, remote, options, io);
    const command = options.commandName ?? "the command";
    // Commands that repair etcd members tolerate differences of single hosts: a lost or reinstalled host is what they
    // repair. No command is sent to such a host.
    const isTolerated = ({ subject }: FileDifference) =>
        MEMBER_COMMANDS.includes(command) && inventory.hosts.some(({ name }) => name === subject);
    requireMatch(command, comparison, (difference) => refuses(difference) && !isTolerated(difference), io);
    return identifyingRemote(remote, { inventory, comparison, timeout: options.timeout, refuses });
}

/** Reports a comparison. @throws RefusedError with the differences that `refuses` selects */
export function requireMatch(
    command: string,
    { differences, apiFailure }: Comparison,
    refuses: (difference: FileDifference) => boolean,
    { stderr }: Io,
): void {
    const inWords = ({ subject, found }: FileDifference) => `${subject}: ${found}`;
    if (differences.some(refuses))
        throw new RefusedError(
            command,
            ["the cluster file does not match the cluster", ...differences.map(inWords)],
            UPDATE_FILE,
        );
    for (const difference of differences) stderr.write(`quorate: warning: ${inWords(difference)}\n`);
    if (apiFailure !== undefined)
        stderr.write(`quorate: warning: the nodes were not compared with the cluster file: ${apiFailure}\n`);
}
