import { Command } from "commander";
import type { ActionCommand } from "../../command/actionCommand";
import { addClusterOptions } from "../../command/commonOptions";
import { examples } from "../../command/examples";
import type { Io } from "../../base/io";
import { addHostArguments, RUN_OPTIONS } from "../../command/runOptions";
import { REBOOT_OPTIONS, type RebootOptions } from "./rebootOptions";

/** `quorate reboot`: one host after the other, without anybody noticing, and measured. */
export const rebootCommand: ActionCommand = {
    make: reboot,
    loadActions: () => [(require("./reboot") as typeof import("./reboot")).REBOOT],
};

function reboot(io: Io): Command {
    const command = new Command("reboot")
        .summary("reboot hosts one after the other with no failed request")
        .description(
            "Reboots workers, control planes, hosts of etcd and load balancers, in this order, and checks before each host that the cluster can do without it.\nOn a terminal it shows its plan and asks before it begins; where standard input or output is no terminal, with --yes and with -o, it begins at once.\nRefuses before anything is changed, with every reason at once (exit status 4). Outside --window no host is begun (6). A run that stops is continued by `quorate resume` or taken back by `quorate abort`.",
        );
    addClusterOptions(command, { meaning: "longest wait for one answer", value: "10s" });
    addHostArguments(command);
    [...REBOOT_OPTIONS, ...RUN_OPTIONS].forEach((option) => command.addOption(option));
    command.addHelpText(
        "after",
        examples(command, [
            ["--stack prod --dry-run", "the plan, or every reason against it"],
            ["w1 --stack prod", "one host"],
            ["--stack prod --probe-ingress http://shop.example.org/", "all hosts, measured as users see them"],
            ['--stack prod --role worker --only-required --yes --window "Sat,Sun 00:00-05:00 UTC"', "for a timer"],
        ]),
    );
    return command.action(async (_hosts: unknown, options: RebootOptions) => {
        const { runReboot } = require("./runReboot") as typeof import("./runReboot");
        io.exit(await runReboot(options, io));
    });
}
