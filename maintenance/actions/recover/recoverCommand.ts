import { Command } from "commander";
import { addClusterOptions, howItBegins, inGroup, takeOver } from "../../command/commonOptions";
import { examples } from "../../command/examples";
import type { Io } from "../../base/io";
import { listOption } from "../../command/optionValues";
import type { MemberOptions } from "../members/etcdMembersCommand";

export interface RecoverOptions extends MemberOptions {
    readonly gone: readonly string[];
    readonly takeOver: boolean;
}

/** `quorate recover`: the way out when most of etcd's members are gone for ever. */
export function recoverCommand(io: Io): Command {
    const command = new Command("recover")
        .summary("go on with what is left when most members of etcd are gone for ever")
        .description(
            "Takes the host whose etcd member has most, and makes a cluster of one of all that it has, which others that live then join. Works over SSH alone. For hosts that may come back waiting is right: nothing is lost then.\nAfter an interruption the same command goes on where it was. Exits with 4 while there is quorum, or could be.",
        );
    addClusterOptions(command, { meaning: "longest wait for one answer", value: "10s" });
    [
        ...inGroup("What is left:", [
            listOption("--gone <host...>", "hosts whose data is lost, though they answer", "none"),
            takeOver(),
        ]),
        ...howItBegins(),
    ].forEach((option) => command.addOption(option));
    command.addHelpText("after", examples(command, [["--stack prod --dry-run", "which member would be taken"]]));
    return command.action(async (options: RecoverOptions) => {
        const { runRecover } = require("./runRecover") as typeof import("./runRecover");
        io.exit(await runRecover(options, io));
    });
}
