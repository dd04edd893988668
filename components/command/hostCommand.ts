import { remote, types } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { sshLogin } from "../../model/hosts";
import { hasExtraFiles } from "../../steps/controlPlane/componentFiles";
import { type HostScript, renderHostScript } from "../../steps/hostScript";
import { answerOf, remoteCommand, remoteInput } from "../../steps/remoteCommand";
import { compactSteps, inlineSteps } from "../../steps/shared/sharedScripts";
import { connectionTo } from "./connection";
import { rendered, secretFor, secretIfAnyIs, secretOutputsIfAnyIs, type SettingInputs } from "./rendered";
import { untraced } from "./untraced";

/** What every step on any host of a cluster needs to know. */
export interface ClusterAccess extends SettingInputs {
    /** Name of the cluster; a step does nothing on a host that is marked as another's, or as nobody's. */
    readonly cluster: string;
    readonly ssh: ClusterConfig["ssh"];
    /** Private key in OpenSSH form; the operator's agent is asked without it. */
    readonly privateKey?: pulumi.Output<string>;
    /** Only the command plugin can log in, so the shared scripts cannot be copied to the hosts. */
    readonly inlineScripts?: true;
}

export interface HostCommandArgs {
    readonly host: HostConfig;
    readonly access: ClusterAccess;
    /** Not called while the settings are unknown. Several steps run in order, and take no secret input. */
    readonly script: () => HostScript | readonly HostScript[] | pulumi.Output<HostScript>;
    /** `delete`: it runs when nobody wants it any more, with the connection of the last `up`, and not before. */
    readonly on?: "create" | "delete";
    /** Reaches the script on standard input, the only way for secrets. The script is no longer shown in previews then. */
    readonly secretInput?: pulumi.Output<string>;
    /**
     * The step is done once, when its host is new, and that was: neither another secret nor another script runs it again,
     * because both travel together. It runs with the old one when its host gets another connection or user. For join tokens
     * and the like, which only a host that joins reads, and for scripts that name other hosts.
     */
    readonly hasRun?: boolean;
    /** The script's output is a secret: not logged, encrypted in the state. */
    readonly secretOutput?: boolean;
    /** For the first step of a host, which waits for the host to come up. */
    readonly dialAttempts?: number;
}

const { Logging } = types.enums.remote;

const DIAL_ATTEMPTS = 10;

/**
 * One step on one host: the only place where quorate makes a `remote.Command` (TRAPS 56 to 61).
 *
 * The script is idempotent, so it serves for creating and for updating. What runs upon a deletion is left out when its host
 * leaves, because it would fail on one that is gone: leaving hosts are cleaned by cluster/departure.ts. The command is the same for
 * all steps; the step's settings and files are standard input, which previews show where no secret is in it.
 */
export function hostCommand(
    name: string,
    args: HostCommandArgs,
    options: pulumi.CustomResourceOptions,
): remote.Command {
    const { host, access, secretInput, on = "create" } = args;
    const stdin = rendered(access, () =>
        pulumi.all([pulumi.output(args.script()), secretInput]).apply(([steps, secret]) => {
            const { text, isSecret } = scriptOf([steps as HostScript | HostScript[]].flat(), args);
            return isSecret ? pulumi.secret(remoteInput(text, secret)) : pulumi.output(remoteInput(text, secret));
        }),
    );
    const attempts = args.dialAttempts ?? DIAL_ATTEMPTS;
    const connection = rendered(access, () => connectionTo(host, access.ssh, access.privateKey, attempts));
    return untraced(
        remote.Command,
        name,
        {
            connection: secretFor(access, [host], connection),
            [on]: rendered(access, () => remoteCommand(sshLogin(access, host).user)),
            stdin: secretInput === undefined ? secretIfAnyIs(access, stdin) : pulumi.secret(stdin),
            addPreviousOutputInEnv: false,
            logging: args.secretOutput ? Logging.None : Logging.Stderr,
        },
        {
            ...options,
            ...(args.hasRun ? { ignoreChanges: ["stdin"] } : {}),
            ...(args.secretOutput ? { additionalSecretOutputs: ["stdout"] } : {}),
            ...secretOutputsIfAnyIs(access),
        },
    );
}

function scriptOf(
    steps: readonly HostScript[],
    { host, access, on }: HostCommandArgs,
): { readonly text: string; readonly isSecret: boolean } {
    const texts = steps.map((step) => renderHostScript(step, { cluster: access.cluster, host: host.name }));
    // A deletion may come long after the last `up`, so it relies on nothing that was copied.
    const text = access.inlineScripts || on === "delete" ? inlineSteps(texts) : compactSteps(texts);
    // Another instance ID reruns the step.
    const instance = host.instanceId === undefined ? "" : `# instance ${host.instanceId}\n`;
    return { text: instance + text, isSecret: texts.some(hasExtraFiles) };
}

/**
 * What a step has said, without what login shells say around it; empty when `pulumi up --target` left the step out. A secret
 * when the step's output is one.
 * @throws Error in the output, when a step that succeeded has not answered; it never holds what was said instead
 */
export function answer(step: remote.Command): pulumi.Output<string> {
    return pulumi.all([step.urn, step.stdout]).apply(([urn, stdout]: [string, string | undefined]) => {
        if (stdout === undefined) return "";
        const said = answerOf(stdout);
        if (said !== undefined) return said;
        throw new Error(
            `${urn.split("::").at(-1)}: succeeded, but printed ${stdout.length} characters of unexpected ` +
                "output instead of its result; if an earlier version of quorate created it, run pulumi up " +
                "without --target; otherwise check whether sshd forces a command for ssh.user (ForceCommand)",
        );
    });
}
