import { Command, Option } from "commander";
import { addClusterOptions, howItBegins, inGroup, takeOver, type ClusterOptions } from "../../command/commonOptions";
import { examples } from "../../command/examples";
import type { Io } from "../../base/io";

export interface RestoreOptions extends ClusterOptions {
    readonly key?: string;
    readonly fromCluster?: string;
    readonly undo: boolean;
    readonly takeOver: boolean;
    readonly dryRun: boolean;
    readonly yes: boolean;
}

/** `quorate restore`: the cluster's state of then, on all etcd members at the same time. */
export function restoreCommand(io: Io): Command {
    const command = new Command("restore")
        .summary("bring the cluster back to a snapshot")
        .description(
            "Opens the snapshot on every control plane and makes etcd's data of it while the cluster goes on. Only then all API servers and etcd members end, change their data and begin again, which takes about a minute; pods go on meanwhile. Works over SSH, also where no API server answers. Every control plane must be reached.\nAfter an interruption the same command goes on where it was. Exits with 4 when the snapshot cannot be restored, before any member is touched.",
        )
        .argument("[snapshot]", "as `quorate snapshot list` names it");
    addClusterOptions(command, { meaning: "longest wait for one short answer", value: "1m" });
    [
        ...inGroup("The snapshot:", [
            new Option("--key <file>", "secret key of age that opens it; it stays on this machine"),
            new Option("--from-cluster <name>", "it is of another cluster of that name, which is gone"),
        ]),
        ...howItBegins("open the snapshot, and print what would be lost"),
        ...inGroup("After a restore:", [
            new Option("--undo", "give etcd the data that it had before the last one").default(false),
            takeOver(),
        ]),
    ].forEach((option) => command.addOption(option));
    command.addHelpText(
        "after",
        examples(command, [
            ["NAME --stack prod --key snapshots.key --dry-run", "what would be lost"],
            ["NAME --stack prod --key snapshots.key --from-cluster prod", "into a cluster that was set up anew"],
            ["--stack prod --undo --key snapshots.key", "back to how it was before"],
        ]),
    );
    return command.action(async (name: string | undefined, options: RestoreOptions) => {
        const { runRestore } = require("./runRestore") as typeof import("./runRestore");
        io.exit(await runRestore(name, options, io));
    });
}
