import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { storedSsh } from "../../model/hosts";
import type { ClusterAccess } from "./hostCommand";
import { rendered, secretFor, secretOutputsIfAnyIs } from "./rendered";
import { withoutStackTrace } from "./withoutStackTrace";

/**
 * Runs `quorate leave`. The package is resolved by name from the Pulumi program's directory, where the plugin runs
 * local commands. This text is stored in the Pulumi state, so it must be the same on every machine and in every
 * version.
 */
const LEAVE = `node -e "require('quorate/leave')"`;

/** What a step needs to run quorate against a cluster. */
export interface ClusterContext {
    readonly config: ClusterConfig;
    /** With the cluster's name, the content of every host's ownership marker. quorate changes nothing on a host that lacks it. */
    readonly foundingId: pulumi.Output<string>;
    readonly access: ClusterAccess;
}

export interface QuorateCommandArgs {
    /** When the command runs: when the resource is created or changed, or when it is deleted. */
    readonly on: "create" | "delete";
    /** The request (model/leaveRequest.ts), without the cluster's identity, the bastion and the private key. */
    readonly request: () => object;
    /** Hosts whose machines Pulumi must delete only after this resource. */
    readonly hosts?: readonly HostConfig[];
}

/**
 * Runs quorate on the operator's machine. The request is passed on standard input, because it may hold the private key.
 */
export function quorateCommand(
    name: string,
    { config, foundingId, access }: ClusterContext,
    { on, request, hosts = [] }: QuorateCommandArgs,
    options: pulumi.CustomResourceOptions,
): local.Command {
    const { proxy } = access.ssh;
    const stdin = rendered(access, () =>
        pulumi.all([foundingId, access.privateKey]).apply(([id, privateKey]) =>
            JSON.stringify({
                ...request(),
                cluster: { name: config.name, foundingId: id },
                ...(proxy && { proxy }),
                ...(privateKey !== undefined && { privateKey }),
            }),
        ),
    );
    return withoutStackTrace(
        local.Command,
        name,
        { [on]: LEAVE, stdin: secretFor(access, hosts, stdin), addPreviousOutputInEnv: false, logging: "stderr" },
        { ...options, ...secretOutputsIfAnyIs(access) },
    );
}

/** A host and its SSH settings, in the format of a request. */
export function reachable(host: HostConfig, access: ClusterAccess) {
    const { name, address, role } = host;
    return { name, address, role, ssh: storedSsh(access, host) };
}
