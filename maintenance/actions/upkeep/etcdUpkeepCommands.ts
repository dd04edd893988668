import { Command, Option } from "commander";
import type { Duration } from "../../../model/duration";
import { addClusterOptions, inGroup, type ClusterOptions } from "../../command/commonOptions";
import { examples } from "../../command/examples";
import type { Io } from "../../base/io";
import { durationOption } from "../../command/optionValues";

/** Options of every command that changes etcd's data. */
export interface EtcdUpkeepOptions extends ClusterOptions {
    readonly takeOver: boolean;
}

export interface DefragOptions extends EtcdUpkeepOptions {
    readonly force: boolean;
    readonly dryRun: boolean;
}

export interface CompactOptions extends EtcdUpkeepOptions {
    readonly keep: Duration;
}

/** Commands of `quorate etcd` that keep its data small and whole. */
export const etcdUpkeepCommands: readonly ((io: Io) => Command)[] = [
    checkCommand,
    defragCommand,
    compactCommand,
    repairCommand,
];

function checkCommand(io: Io): Command {
    return subcommand(
        "check",
        "whether all members have the same data",
        "Compares the data of all members at one revision, which each of them reads from its disk. Nothing is changed.\nExits with 4 and names the host when one differs.",
        ["--stack prod", "after a disk has failed, for example"],
    ).action(async (options: ClusterOptions) => {
        const { runEtcdCheck } = require("./runEtcdCheck") as typeof import("./runEtcdCheck");
        io.exit(await runEtcdCheck(options, io));
    });
}

function defragCommand(io: Io): Command {
    const command = subcommand(
        "defrag",
        "give free room in databases back to the disks",
        "Defragments one member after the other, the leader last, while all members are well. Each answers nobody meanwhile: it does not lead then, and balancers send API requests elsewhere. Databases of which more than half is in use, or less than 100 MiB is free, are left alone.",
        ["--stack prod --dry-run", "which databases are worth it"],
    );
    inGroup("The databases:", [
        new Option("--force", "all of them, however little that gives back").default(false),
        new Option("--dry-run", "print what would be done, and why").default(false),
    ]).forEach((option) => command.addOption(option));
    return changing(command).action(async (options: DefragOptions) => {
        const { runEtcdDefrag } = require("./runEtcdDefrag") as typeof import("./runEtcdDefrag");
        io.exit(await runEtcdDefrag(options, io));
    });
}

function compactCommand(io: Io): Command {
    const command = subcommand(
        "compact",
        "forget old revisions",
        "API servers do this by themselves every 5 minutes; it is for the time after a flood of writes. The room that it makes stays inside the databases until `quorate etcd defrag`.",
        ["--stack prod", "all but the last two minutes"],
    );
    inGroup("The revisions:", [
        durationOption("--keep <duration>", "those of so long, for watches and lists that go on", "2m"),
    ]).forEach((option) => command.addOption(option));
    return changing(command).action(async (options: CompactOptions) => {
        const { runEtcdCompact } = require("./runEtcdCompact") as typeof import("./runEtcdCompact");
        io.exit(await runEtcdCompact(options, io));
    });
}

function repairCommand(io: Io): Command {
    const command = subcommand(
        "repair",
        "have etcd take writes again after its quota was reached",
        "Forgets old revisions, defragments one member after the other, clears the alarm, and has each member take a write. Do not restart members meanwhile.\nExits with 4 when that would not help: it says what fills the databases, or whose data is damaged, and what to do.",
        ["--stack prod", "`quorate status` says that etcd has the alarm NOSPACE"],
    );
    return changing(command).action(async (options: EtcdUpkeepOptions) => {
        const { runEtcdRepair } = require("./runEtcdRepair") as typeof import("./runEtcdRepair");
        io.exit(await runEtcdRepair(options, io));
    });
}

function subcommand(
    name: string,
    summary: string,
    description: string,
    example: readonly [options: string, purpose: string],
): Command {
    const command = new Command(name).summary(summary).description(description);
    command.addHelpText("after", examples(command, [example]));
    return addClusterOptions(command, { meaning: "longest wait for one short answer", value: "1m" });
}

function changing(command: Command): Command {
    inGroup("After an interruption:", [
        new Option("--take-over", "go on after a command whose process on another machine is dead").default(false),
    ]).forEach((option) => command.addOption(option));
    return command;
}
