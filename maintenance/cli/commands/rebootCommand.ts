import { Command, Option } from "commander";
import type { RebootRequest } from "../../actions/reboot/reboot";
import type { Io } from "../../base/io";
import { addClusterOptions, inGroup } from "../options/commonOptions";
import { drainOptions, policyOption, selectionOptions } from "../options/drainOptions";
import { addExamples } from "../options/examples";
import {
    addHostArguments,
    NEW_RUN_OPTIONS,
    POOL_OPTION,
    RUN_OPTIONS,
    type RunOptions,
    selectorOption,
    unattendedOptions,
} from "../options/runOptions";

const REBOOT_OPTIONS: readonly Option[] = [
    ...inGroup("Which hosts:", [
        ...selectionOptions(),
        POOL_OPTION,
        selectorOption(),
        new Option("--only-required", "only hosts whose packages or kernel require a reboot").default(false),
    ]),
    ...NEW_RUN_OPTIONS,
    new Option(
        "--verify-power",
        "shut each host down, and turn it on with its fence agent, to verify its power settings; skips verified hosts unless they are named",
    )
        .conflicts(["unattended", "onlyRequired", "maxParallelWorkers"])
        .helpGroup("The run:"),
    ...unattendedOptions("implies --only-required", { onlyRequired: true }),
    ...drainOptions(
        policyOption("when pods cannot be evicted: stop, skip that host, or delete the pods", [
            "block",
            "skip",
            "force",
        ]),
    ),
];

/** `quorate reboot`: a rolling reboot that fails no request, and measures that. */
export function rebootCommand(io: Io): Command {
    const command = new Command("reboot")
        .summary("perform a rolling reboot without downtime")
        .description(
            "Reboots workers, control planes, etcd hosts and load balancers, in this order, and checks before each host that the cluster can do without it.\nOn a terminal, it shows its plan and asks for confirmation; with --yes, or if standard input is not a terminal, it starts at once.\nReports all failed preflight checks before anything is changed (exit status 4). Outside --window no host is started (exit status 6). A stopped run is continued by `quorate resume` or rolled back by `quorate abort`.",
        );
    addClusterOptions(command);
    addHostArguments(command);
    [...REBOOT_OPTIONS, ...RUN_OPTIONS].forEach((option) => command.addOption(option));
    addExamples(command, [
        ["--cluster cluster.yaml --dry-run", "show the plan, or the failed preflight checks"],
        ["w1 --stack prod", "one host"],
        ["-l topology.kubernetes.io/zone=a --stack prod", "the nodes of one zone"],
        ["--cluster cluster.yaml --probe-ingress http://shop.example.org/", "all hosts, measured as users see them"],
        ['--cluster cluster.yaml --unattended --window "Sat,Sun 00:00-05:00 UTC"', "for a timer"],
    ]);
    return command.action(async (_hosts: unknown, options: RebootRequest & RunOptions) => {
        const { rebootCluster } = require("../session") as typeof import("../session");
        const { runRolling } = require("../unattended") as typeof import("../unattended");
        io.exit(await runRolling({ name: "reboot", reboots: true, run: rebootCluster }, options, io));
    });
}
