import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

/** Uses Node.js, which is certain to be installed because it runs this program. `-p` prints the result. */
const MAKE_ID = `node -p "require('crypto').randomBytes(8).toString('hex')"`;

/**
 * The cluster ID, which distinguishes this cluster from an earlier one with the same name. It is generated once on the
 * operator's machine and kept in the Pulumi state. It is not a secret: every host's ownership marker and the inventory
 * contain it.
 * @param recorded the ID of a cluster that exists, which outlasts a lost state
 */
export function founding(
    name: string,
    recorded: string | undefined,
    options: pulumi.CustomResourceOptions,
): pulumi.Output<string> {
    const command = new local.Command(
        name,
        { create: MAKE_ID, addPreviousOutputInEnv: false, logging: "none" },
        // Never rerun: a new ID would identify another cluster.
        { ...options, ignoreChanges: ["create"] },
    );
    return command.stdout.apply((id: string | undefined) => recorded || (id ?? "").trim());
}
