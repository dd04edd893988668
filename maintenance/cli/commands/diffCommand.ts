import { Command } from "commander";
import type { Io } from "../../base/io";
import { addClusterOptions, type ClusterOptions, inGroup } from "../options/commonOptions";
import { outOfServiceOption, strictOption } from "../options/drainOptions";
import { examples } from "../options/examples";
import { dryRunOption, RUN_OPTIONS, type RunOptions, yesOption } from "../options/runOptions";

const TIMEOUT = { meaning: "timeout for each request", value: "10s" };
const load = () => require("./runDiff") as typeof import("./runDiff");

/** `quorate diff`: configuration drift. */
export function diffCommand(io: Io): Command {
    const command = new Command("diff")
        .summary("show configuration drift")
        .description(
            "Compares files, static pod manifests, units, sysctls and packages on the hosts, and add-ons, nodes, labels and taints in the cluster, with what the last `pulumi up` applied. Changes nothing.\nExits with 0 without drift, 3 with drift, and 4 if it found none but could not compare everything.",
        );
    command.addHelpText("after", examples(command, [["--stack prod", "show what `quorate reconcile` would repair"]]));
    return addClusterOptions(command, TIMEOUT).action(async (options: ClusterOptions) =>
        io.exit(await load().runDiff(options, io)),
    );
}

/** `quorate reconcile`: repairs it. */
export function reconcileCommand(io: Io): Command {
    const command = new Command("reconcile")
        .summary("repair configuration drift")
        .description(
            "Repairs what `quorate diff` shows, one host at a time, and checks the cluster's health before and after each host.\nOn a terminal, it shows its plan and asks for confirmation. After an interruption, run it again.",
        );
    addClusterOptions(command, TIMEOUT);
    [
        ...inGroup("The run:", [dryRunOption(), yesOption(), outOfServiceOption(), strictOption()]),
        ...RUN_OPTIONS,
    ].forEach((each) => command.addOption(each));
    command.addHelpText("after", examples(command, [["--stack prod", "undo changes that were made by hand"]]));
    return command.action(async (options: RunOptions) => io.exit(await load().runReconcile(options, io)));
}
