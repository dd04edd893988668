import { Command, InvalidArgumentError, Option } from "commander";
import type { HostRequest } from "../../actions/drain/drain";
import type { Io } from "../../base/io";
import { addClusterOptions, inGroup } from "../options/commonOptions";
import { drainOptions, outOfServiceOption, policyOption } from "../options/drainOptions";
import { examples } from "../options/examples";
import { addHostArgument, NEW_RUN_OPTIONS, RUN_OPTIONS, type RunOptions } from "../options/runOptions";

const LONGEST_REASON = 200;

/** The options of a reboot. `drain` and `undrain` each offer some of them, and use the defaults of the others. */
const OPTIONS: readonly Option[] = [
    ...NEW_RUN_OPTIONS,
    ...inGroup("The run:", [outOfServiceOption()]),
    ...drainOptions(policyOption("when pods cannot be evicted: stop, or delete the pods", ["block", "force"])),
];
const NOT_FOR_DRAIN = ["max-parallel-workers", "take-address-back", "boot-timeout"];
const FOR_UNDRAIN = [
    ...["dry-run", "yes", "hook-before", "hook-after", "out-of-service", "accept-faults"],
    ...["ingress-path", "ingress-host", "boot-timeout", "ready-timeout", "health-timeout"],
];

/** `quorate drain` */
export function drainCommand(io: Io): Command {
    const command = hostCommand("drain", (name) => !NOT_FOR_DRAIN.includes(name), io)
        .summary("take a host out of service for repair")
        .description(
            "Does everything that `quorate reboot` does before it reboots a host of any role, with the same checks, and leaves the host out of service until `quorate undrain`. The host can then be shut down.\nIf a drained host has booted, run this command again before you shut it down again.",
        );
    const reason = new Option("--reason <text>", "why the host is drained; `quorate status` shows it").argParser(
        oneLine,
    );
    inGroup("The run:", [reason]).forEach((option) => command.addOption(option));
    return command.addHelpText(
        "after",
        examples(command, [
            ["cp2 --stack prod --dry-run", "show the plan, or the failed preflight checks"],
            ['w1 --cluster cluster.yaml --reason "replace disk 2"', "drain a worker"],
        ]),
    );
}

/** `quorate undrain` */
export function undrainCommand(io: Io): Command {
    const command = hostCommand("undrain", (name) => FOR_UNDRAIN.includes(name), io)
        .summary("verify a drained host and return it to service")
        .description(
            "Waits for a host that `quorate drain` has taken out of service, verifies it as after a reboot, and returns it to rotation. It works from any machine.\nA host that fails the verification stays drained.",
        );
    return command.addHelpText("after", examples(command, [["w1 --cluster cluster.yaml", "after the repair"]]));
}

function hostCommand(verb: "drain" | "undrain", offers: (option: string) => boolean, io: Io): Command {
    const command = addHostArgument(new Command(verb), "name of the host");
    addClusterOptions(command, { meaning: "timeout for each request", value: "10s" });
    for (const option of OPTIONS) {
        if (offers(option.name())) command.addOption(option);
        else command.setOptionValueWithSource(option.attributeName(), option.defaultValue, "default");
    }
    RUN_OPTIONS.forEach((option) => command.addOption(option));
    return command.action(async (host: string | undefined, options: HostRequest & RunOptions) => {
        const { runDrain } = require("./runDrain") as typeof import("./runDrain");
        io.exit(await runDrain(verb, host, options, io));
    });
}

function oneLine(text: string): string {
    if (text.length <= LONGEST_REASON && !/\p{Cc}/u.test(text)) return text;
    throw new InvalidArgumentError(`expected one line of at most ${LONGEST_REASON} characters`);
}
