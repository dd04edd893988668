import { Command, Option } from "commander";
import type { Io } from "../../base/io";
import { addClusterOptions, type ClusterOptions, inGroup } from "../options/commonOptions";
import { outOfServiceOption } from "../options/drainOptions";
import { addExamples } from "../options/examples";
import { type ContinueOptions, keyOption, RUN_OPTIONS, TAKE_OVER_OPTION, YES_OPTION } from "../options/runOptions";

const work = () => require("./runResume") as typeof import("./runResume");

/** `quorate resume`: finishes a run that was killed or has stopped. */
export function resumeCommand(io: Io): Command {
    return addResumeOptions(new Command("resume"), [["--cluster cluster.yaml", "finish the interrupted run"]])
        .summary("finish an interrupted run")
        .description(
            "Finishes the command that holds the host lock, such as a restore, from any machine. Without one, continues the newest reboot, upgrade or certificate renewal started on this machine, with the plan and settings that it started with.",
        )
        .addOption(keyOption("age secret key, for a restore that has not staged its data yet").helpGroup("The run:"))
        .action(async (options: ContinueOptions) => io.exit(await work().runResume("resume", options, io)));
}

/** `quorate abort`: rolls back exactly what a run has changed. */
export function abortCommand(io: Io): Command {
    return addResumeOptions(new Command("abort"), [
        ["--cluster cluster.yaml --no-probe", "roll back the interrupted run"],
    ])
        .summary("roll back an interrupted run")
        .description(
            "Rolls back an interrupted run, from any machine, and removes what runs have left on nodes and Deployments. It refuses a run that is still alive. A host that is past the point of no return, such as one that was told to reboot, is finished instead. A host that fails twice in the same phase stays out of service until `quorate undrain`, and the lock is released.",
        )
        .action(async (options: ContinueOptions) => io.exit(await work().runResume("abort", options, io)));
}

function addResumeOptions(command: Command, lines: Parameters<typeof addExamples>[1]): Command {
    addClusterOptions(command);
    const run = new Option("--run <id>", "ID of the run (default: the one with the host lock, else the newest)");
    [...inGroup("The run:", [run, YES_OPTION, TAKE_OVER_OPTION, outOfServiceOption()]), ...RUN_OPTIONS].forEach(
        (option) => command.addOption(option),
    );
    return addExamples(command, lines);
}

/** `quorate unlock`: takes the lock from a run that can be neither resumed nor aborted. */
export function unlockCommand(io: Io): Command {
    const command = new Command("unlock")
        .summary("release the lock of a run that cannot be finished")
        .description(
            "Releases the run's host lock or, if it has none, its Lease once that has expired. Changes nothing else, so prefer `quorate resume` or `quorate abort`.",
        );
    addClusterOptions(command);
    addExamples(command, [["--cluster cluster.yaml --run 20261121-220000-9f3a", "release only the lock of that run"]]);
    return command
        .requiredOption("--run <id>", "ID of the run that holds the lock, as `quorate status` shows it")
        .action(async (options: ClusterOptions & { run: string }) => io.exit(await work().runUnlock(options, io)));
}
