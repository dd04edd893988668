import { randomUUID } from "node:crypto";
import type { remote } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import type { HostConfig } from "../../model/clusterConfig";
import type { HostScript } from "../../steps/hostScript";
import { renderJoinToken, renderWithdrawTokens } from "../../steps/workers/joinTokenScripts";
import { type ClusterAccess, hostCommand } from "../command/hostCommand";

export interface JoinTokenArgs {
    /** The control plane that makes and withdraws tokens. */
    readonly host: HostConfig;
    readonly access: ClusterAccess;
    /** Whether any worker has still to join, as far as the program knows. */
    readonly needed: boolean;
}

/**
 * A token for the workers of this very run: a fresh one as long as any of them has still to join, also when the run before
 * failed a day ago. While none has, the step stays as it ran last and no preview shows it.
 */
export function joinToken(name: string, args: JoinTokenArgs, options: pulumi.CustomResourceOptions): remote.Command {
    return onlyWhenNeeded(name, args, renderJoinToken(attempt(args)), options);
}

/** Takes the tokens back when all workers have joined. */
export function withdrawnTokens(
    name: string,
    args: JoinTokenArgs,
    options: pulumi.CustomResourceOptions,
): remote.Command {
    return onlyWhenNeeded(name, args, renderWithdrawTokens(attempt(args)), options);
}

function onlyWhenNeeded(
    name: string,
    { host, access, needed }: JoinTokenArgs,
    script: HostScript,
    options: pulumi.CustomResourceOptions,
): remote.Command {
    const secretOutput = script.output === "own";
    const frozen = needed ? {} : { ignoreChanges: ["connection", "create", "stdin"] };
    return hostCommand(name, { host, access, script: () => script, secretOutput }, { ...options, ...frozen });
}

/** Another one for each run of the program; none when nobody joins, so that the text is the same then. */
function attempt({ needed }: JoinTokenArgs): string {
    return needed ? randomUUID() : "";
}
