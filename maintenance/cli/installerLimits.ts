import type { Command } from "commander";
import { type Installer, limitOf, reworded } from "../../model/installers";
import { RefusedError } from "../base/refusedError";
import { incompleteFileError } from "../cluster/fileDifference";
import type { ClusterOptions } from "./options/commonOptions";

/** What `--cluster` changes in every command. */
export interface InstallerLimits {
    /**
     * Call it before a command runs. It reads the cluster file into the command's option `clusterFile`.
     * @throws ConfigError for an invalid file, RefusedError for an unsupported command
     */
    admit(command: Command): void;
    /** Replaces the advice that does not apply to the admitted command's cluster. */
    readonly reword: (text: string) => string;
    /** The same for standard output, unless that is data: findings are reworded before they are serialized. */
    readonly rewordResult: (text: string) => string;
}

/** For one command line. */
export function installerLimits(): InstallerLimits {
    let installer: Installer | undefined;
    let isData = false;
    return {
        admit(command) {
            const { cluster, packages, json, format } = command.opts<Partial<ClusterOptions> & { packages?: string }>();
            if (cluster === undefined) return;
            // Loaded late, so that help stays fast.
            // eslint-disable-next-line @typescript-eslint/no-require-imports
            const files = require("../adapters/readClusterFile") as typeof import("../adapters/readClusterFile");
            const clusterFile = files.readClusterFile(cluster);
            command.setOptionValue("clusterFile", clusterFile);
            const { inventory } = clusterFile;
            installer = inventory.installer;
            isData = json === true || format !== undefined;
            const name = `${nameOf(command)}${packages === undefined ? "" : " --packages"}`;
            if (inventory.foundingId === undefined && !/^(certs|resume|abort|unlock)\b/.test(name))
                throw incompleteFileError(name);
            const limit = installer && limitOf(name, installer);
            if (limit === undefined) return;
            throw new RefusedError(
                name,
                [`${installer} created ${inventory.clusterName}`, limit.reason],
                limit.instead,
            );
        },
        reword: (text) => reworded(text, installer),
        rewordResult: (text) => (isData ? text : reworded(text, installer)),
    };
}

function nameOf(command: Command): string {
    return command.parent?.parent ? `${nameOf(command.parent)} ${command.name()}` : command.name();
}
