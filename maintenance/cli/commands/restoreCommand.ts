import { Command, Option } from "commander";
import type { Io } from "../../base/io";
import { addClusterOptions } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import { addChangeOptions, type ChangeOptions, keyOption } from "../options/runOptions";
import { usageError } from "../usageError";

interface RestoreOptions extends ChangeOptions {
    readonly key?: string;
    readonly file?: string;
    readonly fromCluster?: string;
    readonly undo: boolean;
}

/** `quorate restore`: the state of a snapshot, on all etcd members at the same time. */
export function restoreCommand(io: Io): Command {
    const command = new Command("restore")
        .summary("restore the cluster from a snapshot")
        .description(
            "Decrypts the snapshot and stages its data on every etcd member while the cluster keeps running. Then stops every API server and member, swaps the data directories, and starts them again; pods keep running. Needs only SSH, to every control plane and etcd host that is not fenced.\nExits with 4, before any member is touched, if the snapshot cannot be restored. Without a terminal it needs --yes. After an interruption, `quorate resume` or the same command finishes it from any machine, and `quorate abort` rolls it back.",
        )
        .argument("[snapshot]", "snapshot name from `quorate snapshot list`");
    addClusterOptions(command, { meaning: "timeout for each short request", value: "1m" });
    addChangeOptions(command, [
        keyOption("age secret key that decrypts the snapshot; it stays on this machine"),
        new Option("--file <file>", "restore a file from `quorate snapshot pull`, without a store"),
        new Option("--from-cluster <name>", "name of the lost cluster that the snapshot was taken from"),
        new Option("--undo", "return to the data that etcd had before the last restore").default(false),
    ]);
    addExamples(command, [
        ["NAME --cluster cluster.yaml --key snapshots.key --dry-run", "show what would be lost"],
        ["NAME --stack prod --from-cluster prod", "restore into a newly created cluster"],
        ["--file NAME.tar.zst.age --stack prod --key snapshots.key", "restore a downloaded snapshot"],
        ["--stack prod --undo", "roll back the last restore"],
    ]);
    return command.action(async (name: string | undefined, options: RestoreOptions) => {
        const { missingKeyError, readAgeKeyFile } = require("../ageKeyFile") as typeof import("../ageKeyFile");
        const { keysDirectory, storedIdentities } = require("../snapshotKeys") as typeof import("../snapshotKeys");
        const { distributionOf } =
            require("../../ports/distributions/distribution") as typeof import("../../ports/distributions/distribution");
        const { runOnHosts } = require("../session") as typeof import("../session");
        const { key, file, undo, fromCluster } = options;
        requireOneSource(name, options);
        const identities = key === undefined ? await storedIdentities(io) : readAgeKeyFile(key);
        if (identities === undefined && !undo) throw missingKeyError(keysDirectory(io.environment));
        const request = { identities, fromCluster };
        return runOnHosts(options, io, (cluster, jobs) => {
            distributionOf(cluster.inventory).snapshots.require(cluster.inventory);
            if (file !== undefined) return jobs.restoreFileJob(cluster, file, request);
            return name === undefined ? jobs.undoRestoreJob(cluster, request) : jobs.restoreJob(cluster, name, request);
        });
    });
}

/** @throws ConfigError unless exactly one of a name, `--file` and `--undo` is given */
function requireOneSource(name: string | undefined, { file, undo }: RestoreOptions): void {
    if (undo && (name ?? file) !== undefined)
        throw usageError("--undo", `takes no snapshot; leave ${name === undefined ? "--file" : "the name"} out`);
    if (name !== undefined && file !== undefined) throw usageError("--file", "cannot be combined with a snapshot name");
    if (!undo && (name ?? file) === undefined)
        throw usageError("snapshot", "is missing; `quorate snapshot list` prints all names");
}
