import { Command } from "commander";
import {
    membersCommand,
    moveLeaderCommand,
    promoteCommand,
    removeCommand,
    replaceCommand,
} from "../../actions/members/etcdMembersCommand";
import { etcdUpkeepCommands } from "../../actions/upkeep/etcdUpkeepCommands";
import type { Io } from "../../base/io";

const SUBCOMMANDS: readonly ((io: Io) => Command)[] = [
    membersCommand,
    moveLeaderCommand,
    promoteCommand,
    removeCommand,
    replaceCommand,
    ...etcdUpkeepCommands,
];

/** `quorate etcd`: its members, one by one, and their data. */
export function etcdCommand(io: Io): Command {
    const command = new Command("etcd")
        .summary("look after etcd's members and their data")
        .description(
            "Works over SSH alone. What changes members or data does so while no other maintenance is under way.",
        );
    for (const subcommand of SUBCOMMANDS) command.addCommand(subcommand(io));
    return command;
}
