import { Command, InvalidArgumentError, Option } from "commander";
import type { Io } from "../../base/io";
import { addClusterOptions } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import { durationOption } from "../options/optionValues";
import type { PauseOptions, UnpauseOptions } from "./runPause";

const MAX_REASON = 500;

const work = () => require("./runPause") as typeof import("./runPause");

/** `quorate pause`: suspends unattended runs for a time. */
export function pauseCommand(io: Io): Command {
    const command = new Command("pause")
        .summary("suspend unattended runs for a time")
        .description(
            "Until the pause expires, no command with --unattended starts a host, on any machine. A run in progress finishes its current host. Replaces any earlier pause.",
        )
        .addOption(durationOption("--for <duration>", "length of the pause, at most 365d").makeOptionMandatory())
        .addOption(new Option("--reason <text>", "shown by `quorate status`").argParser(reason).makeOptionMandatory());
    addClusterOptions(command);
    addExamples(command, [['--cluster cluster.yaml --for 3d --reason "release freeze"', "no patching for three days"]]);
    return command.action((options: PauseOptions) => work().runPause(options, io));
}

/** `quorate unpause`: allows unattended runs again. */
export function unpauseCommand(io: Io): Command {
    const command = new Command("unpause")
        .summary("allow unattended runs again")
        .description(
            "Ends a pause early. After a failed host or an exceeded error budget, unattended runs also need --accept-faults.",
        )
        .option("--accept-faults <run>", "instead of ending a pause, accept the fault of this unattended run");
    addClusterOptions(command);
    addExamples(command, [["--cluster cluster.yaml", "end the pause"]]);
    return command.action(async (options: UnpauseOptions) => io.exit(await work().runUnpause(options, io)));
}

function reason(text: string): string {
    if (text.trim() !== "" && text.length <= MAX_REASON) return text.trim().replace(/\s+/g, " ");
    throw new InvalidArgumentError(`expected 1 to ${MAX_REASON} characters`);
}
