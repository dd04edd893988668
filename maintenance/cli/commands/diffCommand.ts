import { Command } from "commander";
import type { Io } from "../../base/io";
import { addClusterOptions, type ClusterOptions, inGroup } from "../options/commonOptions";
import { outOfServiceOption, STRICT_OPTION } from "../options/drainOptions";
import { addExamples } from "../options/examples";
import {
    addHostArguments,
    DRY_RUN_OPTION,
    HOST_OPTION,
    POOL_OPTION,
    RUN_OPTIONS,
    type RunOptions,
    selectorOption,
    YES_OPTION,
} from "../options/runOptions";
import type { HostSelection } from "../hostSelection";

const load = () => require("./runDiff") as typeof import("./runDiff");

function addSelection(command: Command): void {
    addHostArguments(command);
    inGroup("Which hosts:", [HOST_OPTION, POOL_OPTION, selectorOption()]).forEach((option) =>
        command.addOption(option),
    );
}

/** `quorate diff`: configuration drift. */
export function diffCommand(io: Io): Command {
    const command = new Command("diff")
        .summary("show configuration drift")
        .description(
            "Compares files, static pod manifests, units, sysctls and packages on the hosts, and add-ons, nodes, labels and taints in the cluster, with what the last `pulumi up` applied. With hosts, --pool or --selector, it compares only these hosts, and no add-ons, labels or taints. Changes nothing.\nExits with 0 without drift, 3 with drift, and 4 if it found none but could not compare everything.",
        );
    addExamples(command, [["--stack prod", "show what `quorate reconcile` would repair"]]);
    addSelection(addClusterOptions(command));
    return command.action(async (_hosts: unknown, options: ClusterOptions & HostSelection) =>
        io.exit(await load().runDiff(options, io)),
    );
}

/** `quorate reconcile`: repairs configuration drift. */
export function reconcileCommand(io: Io): Command {
    const command = new Command("reconcile")
        .summary("repair configuration drift")
        .description(
            "Repairs what `quorate diff` shows, one host at a time, and checks the cluster's health before and after each host. While the API is down, it repairs over SSH alone what may be the cause.\nOn a terminal, it shows its plan and asks for confirmation. After an interruption, run it again.",
        );
    addSelection(addClusterOptions(command));
    [...inGroup("The run:", [DRY_RUN_OPTION, YES_OPTION, outOfServiceOption(), STRICT_OPTION]), ...RUN_OPTIONS].forEach(
        (each) => command.addOption(each),
    );
    addExamples(command, [
        ["--stack prod", "undo changes that were made by hand"],
        ["w1 --stack prod", "only on one host"],
    ]);
    return command.action(async (_hosts: unknown, options: RunOptions & HostSelection) =>
        io.exit(await load().runReconcile(options, io)),
    );
}
