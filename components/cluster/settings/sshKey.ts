import * as pulumi from "@pulumi/pulumi";
import { ConfigError } from "../../../model/configError";
import { privateKeyProblem } from "../../../model/privateKey";

const KEY = "quorate:sshPrivateKey";

/**
 * The SSH private key from the stack's configuration; undefined if the SSH agent is used.
 * @param isNew whether the cluster is new, so that `pulumi up` will connect to every host
 * @throws ConfigError if no login could succeed, which would otherwise take minutes to fail; it does not show the key
 */
export function readPrivateKey(isNew: boolean): pulumi.Output<string> | undefined {
    const settings = new pulumi.Config("quorate");
    const text = settings.get("sshPrivateKey");
    // Pulumi.yaml gives the key an empty default, because Pulumi requires a value for a key that has no default.
    if (!text) {
        if (isNew && !pulumi.runtime.isDryRun() && !process.env["SSH_AUTH_SOCK"]) {
            throw keyError(
                `is empty, and no SSH agent is running (SSH_AUTH_SOCK is empty); start an agent, or store a private key without passphrase: pulumi config set --stack ${pulumi.getStack()} --secret ${KEY} < FILE`,
            );
        }
        return undefined;
    }
    const problem = privateKeyProblem(text);
    if (problem === undefined) return settings.requireSecret("sshPrivateKey");
    throw keyError(
        `${problem}; store a private key without passphrase, or load it into the SSH agent and run \`pulumi config rm ${KEY}\``,
    );
}

/** A key that a program passes to HaCluster. */
export interface GivenKey {
    readonly input: pulumi.Input<string>;
    readonly isKnown: boolean;
    readonly value: unknown;
}

/** @throws ConfigError when the key is known and could not log in; it does not show the key */
export function checkedPrivateKey({ input, isKnown, value }: GivenKey): pulumi.Output<string> {
    const problem = typeof value === "string" ? privateKeyProblem(value) : "is not text";
    if (!isKnown || problem === undefined) return pulumi.secret(input);
    const message = `${problem}; pass a private key without passphrase, or omit it to use the SSH agent`;
    throw new ConfigError("HaCluster", [{ path: "sshPrivateKey", message }]);
}

function keyError(message: string): ConfigError {
    return new ConfigError("configuration of the stack", [{ path: KEY, message }]);
}
