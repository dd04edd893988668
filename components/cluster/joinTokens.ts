import { randomUUID } from "node:crypto";
import type { remote } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import type { HostConfig } from "../../model/clusterConfig";
import type { HostScript } from "../../steps/hostScript";
import { type ClusterAccess, hostCommand } from "../command/hostCommand";

export interface JoinTokenArgs {
    /** The control plane that creates and deletes bootstrap tokens. */
    readonly host: HostConfig;
    readonly access: ClusterAccess;
    /** Whether any worker has not joined yet, according to the recorded inventory. */
    readonly needed: boolean;
    readonly render: (attempt: string) => HostScript;
}

/**
 * A step that creates or deletes the bootstrap token of the workers that join in this `pulumi up`. Each attempt gets a
 * new token, because the previous attempt may have failed a day ago. If no worker has to join, the step is unchanged and
 * previews do not show it.
 */
export function joinTokenStep(
    name: string,
    { host, access, needed, render }: JoinTokenArgs,
    options: pulumi.CustomResourceOptions,
): remote.Command {
    // A new ID for each run of the program reruns the step. It is empty if no worker joins, so that the script is unchanged.
    const script = render(needed ? randomUUID() : "");
    const secretOutput = script.output === "own";
    const frozen = needed ? {} : { ignoreChanges: ["connection", "create", "stdin"] };
    return hostCommand(name, { host, access, script: () => script, secretOutput }, { ...options, ...frozen });
}
