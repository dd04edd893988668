import { Command, Option } from "commander";
import type { Io } from "../../base/io";
import { addClusterOptions, inGroup } from "../options/commonOptions";
import { outOfServiceOption } from "../options/drainOptions";
import { addExamples } from "../options/examples";
import { addNames, limitOption, numberOption } from "../options/optionValues";
import { DRY_RUN_OPTION, ingressOptions, NOTIFY_OPTION } from "../options/runOptions";
import type { DrillOptions } from "./runDrill";

/** `quorate drill`: injects faults, and measures what clients see. */
export function drillCommand(io: Io): Command {
    const command = new Command("drill")
        .summary("inject faults to test high availability")
        .description(
            "Injects one fault at a time over SSH, and measures how the cluster reacts and what its clients see. Each fault expires by itself, even if quorate is killed. The stack or the cluster file must set `allowDrills: true`.\nOn a terminal, it shows its plan and asks for confirmation.\nExits with 0 if every drill has passed, 5 if one has not, and 4 if the cluster is unhealthy.",
        )
        .argument(
            "[name...]",
            "only these drills; A+B injects both faults at once (default: all that the cluster can have, except api-overloaded)",
            addNames,
        );
    addClusterOptions(command);
    [
        ...inGroup("The run:", [
            new Option("--list", "list the drills; needs no cluster").default(false),
            numberOption("--seed <number>", "selects the hosts, to repeat a run (default: random)", {
                whole: true,
                upTo: 2 ** 31 - 1,
            }),
            numberOption("--repeat <count>", "how often each drill runs", { above: 0, upTo: 100, whole: true }, 1),
            limitOption("--recover-timeout <duration>", "timeout for the cluster to be healthy after a fault", "10m"),
            limitOption(
                "--require-alert <duration>",
                "hold each fault until an Alertmanager gate has a new alert, and fail if none fires in this time",
            ),
            outOfServiceOption(),
            DRY_RUN_OPTION,
            new Option("-y, --yes", "do not ask for confirmation; required without a terminal").default(false),
            NOTIFY_OPTION,
        ]),
        ...inGroup("Measurement:", ingressOptions()),
        ...inGroup("Output:", [new Option("--junit <file>", "also write the results as JUnit XML")]),
    ].forEach((option) => command.addOption(option));
    addExamples(command, [
        ["--list", "show every drill with its outage limits"],
        ["etcd-leader-killed --stack staging", "one drill"],
        ["etcd-leader-hung+load-balancer-reset --cluster cluster.yaml", "two faults at once"],
        ["--stack staging --probe-ingress http://shop.example.org/ --yes --junit drills.xml", "all drills, in CI"],
    ]);
    return command.action(async (names: readonly string[] | undefined, options: DrillOptions) => {
        const { runDrill } = require("./runDrill") as typeof import("./runDrill");
        io.exit(await runDrill(names ?? [], options, io));
    });
}
