import { remote, types } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { sshLogin, sshAddressOf } from "../../model/hosts";
import { hasExtraFiles } from "../../steps/controlPlane/componentFiles";
import { type HostScript, renderHostScript } from "../../steps/hostScript";
import { answerOf, remoteCommand, remoteInput } from "../../steps/remoteCommand";
import { compactSteps, inlineSteps } from "../../steps/shared/sharedScripts";
import { rendered, secretFor, secretIfAnyIs, secretOutputsIfAnyIs, type SettingInputs } from "./rendered";
import { withoutStackTrace } from "./withoutStackTrace";

/** What every step on any host of a cluster needs to know. */
export interface ClusterAccess extends SettingInputs {
    /**
     * Name of the cluster. A step does nothing on a host whose ownership marker is missing or names another cluster.
     */
    readonly cluster: string;
    readonly ssh: ClusterConfig["ssh"];
    /** Private key in OpenSSH format. Without it, the operator's SSH agent is used. */
    readonly privateKey?: pulumi.Output<string>;
    /** Only the command plugin can log in, so the shared scripts cannot be copied to the hosts. */
    readonly inlineScripts?: true;
}

export interface HostCommandArgs {
    readonly host: HostConfig;
    readonly access: ClusterAccess;
    /** Not called while the settings are unknown. Several steps run in order, and take no secret input. */
    readonly script: () => HostScript | readonly HostScript[] | pulumi.Output<HostScript>;
    /**
     * With `delete`, the script runs only when Pulumi deletes the resource, over the connection of the last `pulumi
     * up`.
     */
    readonly on?: "create" | "delete";
    /**
     * Passed to the script on standard input, the only channel for secrets. Previews then no longer show the script.
     */
    readonly secretInput?: pulumi.Output<string>;
    /**
     * True for a one-time step that has already run on this host. Changes to the secret and to the script are then both
     * ignored, because they share `stdin`. If the host's connection or user changes, the step reruns with its old
     * input. Use it for secrets that only a joining host reads, such as join tokens, and for scripts that name other
     * hosts.
     */
    readonly hasRun?: boolean;
    /** The script's output is a secret: not logged, encrypted in the state. */
    readonly secretOutput?: boolean;
    /** SSH connection attempts. Raise it for a host's first step, which waits for the host to boot. */
    readonly dialAttempts?: number;
}

const { Logging } = types.enums.remote;

const DIAL_ATTEMPTS = 10;

/**
 * One step on one host. This is the only place where quorate creates a `remote.Command` (TRAPS 56 to 61).
 *
 * The script is idempotent, so it serves for both create and update. A delete step must be skipped when its host is
 * removed, because it would fail on a host that no longer exists; cluster/departure.ts cleans up removed hosts. All
 * steps use the same command. A step's settings and files are its standard input, which previews show unless it
 * contains a secret.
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
    const connection = rendered(access, () => connectionTo(host, access, attempts));
    return withoutStackTrace(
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

function scriptOf(steps: readonly HostScript[], { host, access, on }: HostCommandArgs) {
    const texts = steps.map((step) => renderHostScript(step, { cluster: access.cluster, host: host.name }));
    // A delete step may run long after the last `pulumi up`, so it must not rely on scripts that were copied to the
    // host.
    const text = access.inlineScripts || on === "delete" ? inlineSteps(texts) : compactSteps(texts);
    // A new instance ID reruns the step.
    const instance = host.instanceId === undefined ? "" : `# instance ${host.instanceId}\n`;
    return { text: instance + text, isSecret: texts.some(hasExtraFiles) };
}

/**
 * A step's result on standard output, without anything that the login shell printed around it. Empty if `pulumi up
 * --target` skipped the step. It is a secret if the step's output is.
 * @throws Error in the Output, if a successful step printed no result; the message never quotes the actual output
 */
export function answer(step: remote.Command): pulumi.Output<string> {
    return pulumi.all([step.urn, step.stdout]).apply(([urn, stdout]: [string, string | undefined]) => {
        if (stdout === undefined) return "";
        const result = answerOf(stdout);
        if (result !== undefined) return result;
        throw new Error(
            `${urn.split("::").at(-1)}: succeeded, but printed ${stdout.length} characters of unexpected ` +
                "output instead of its result; if an earlier version of quorate created it, run pulumi up " +
                "without --target; otherwise check whether sshd forces a command for ssh.user (ForceCommand)",
        );
    });
}

/**
 * The SSH connection settings for one host. Build connections only here, and never spread another object into one: the
 * command plugin rejects unknown properties, and then prints the whole object, including the private key.
 *
 * The caller must mark the result as a secret. The host key is always pinned (TRAPS 60). Without a private key, the
 * operator's SSH agent is used.
 *
 * @param attempts connection attempts before giving up; each retry waits up to 5 s (TRAPS 61)
 */
function connectionTo(
    host: HostConfig,
    { ssh, privateKey }: ClusterAccess,
    attempts: number,
): pulumi.Output<types.input.remote.ConnectionArgs> {
    const server = { host: sshAddressOf(host), hostKey: host.hostKey, ...sshLogin({ ssh }, host) };
    return pulumi.output(privateKey).apply((key) => ({
        ...login(server, key, attempts),
        ...(ssh.proxy === undefined ? {} : { proxy: login(ssh.proxy, key, 10) }),
    }));
}

function login(server: NonNullable<ClusterConfig["ssh"]["proxy"]>, key: string | undefined, attempts: number) {
    return {
        host: server.host,
        port: server.port,
        user: server.user,
        hostKey: server.hostKey,
        dialErrorLimit: attempts,
        perDialTimeout: 15,
        ...(key === undefined ? {} : { privateKey: key }),
    };
}
