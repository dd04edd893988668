import { Command, InvalidArgumentError, Option } from "commander";
import type { HostRequest } from "../../actions/outOfService/drain";
import type { Io } from "../../base/io";
import { addClusterOptions, inGroup } from "../options/commonOptions";
import { drainOptions, outOfServiceOption, policyOption } from "../options/drainOptions";
import { addExamples } from "../options/examples";
import { limitOption } from "../options/optionValues";
import {
    addHostArgument,
    NEW_RUN_OPTIONS,
    NOTIFY_OPTION,
    ONE_HOST_SELECTOR_OPTION,
    RUN_OPTIONS,
    type RunOptions,
} from "../options/runOptions";
import type { FenceOptions } from "./runRepair";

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
const FOR_FENCE = ["dry-run", "out-of-service", "drain-timeout"];
const FOR_REPAIR = [...FOR_FENCE, "ingress-path", "ingress-host", "boot-timeout", "ready-timeout"];

/** `quorate drain` */
export function drainCommand(io: Io): Command {
    const command = hostCommand("drain", (name) => !NOT_FOR_DRAIN.includes(name), io)
        .summary("take a host out of service for repair")
        .description(
            "Does everything that `quorate reboot` does before it reboots a host of any role, with the same checks, and leaves the host out of service until `quorate undrain`. The host can then be shut down.\nIf a drained host has booted, run this command again before you shut it down again.",
        );
    inGroup("The run:", [reasonOption("drained")]).forEach((option) => command.addOption(option));
    return addExamples(command, [
        ["cp2 --stack prod --dry-run", "show the plan, or the failed preflight checks"],
        ['w1 --cluster cluster.yaml --reason "replace disk 2"', "drain a worker"],
    ]);
}

/** `quorate undrain` */
export function undrainCommand(io: Io): Command {
    const command = hostCommand("undrain", (name) => FOR_UNDRAIN.includes(name), io)
        .summary("verify a drained host and return it to service")
        .description(
            "Waits for a host that `quorate drain` or `fence` has taken out of service, verifies it as after a reboot, and returns it to rotation. It works from any machine.\nFor a fenced host, it first removes the out-of-service taint, and turns the host on.\nA host that fails the verification stays drained.",
        );
    return addExamples(command, [["w1 --cluster cluster.yaml", "after the repair"]]);
}

/** `quorate fence` */
export function fenceCommand(io: Io): Command {
    const isOff = new Option(
        "--is-off",
        "you have turned the host off yourself; if it still runs, its pods' data can be corrupted",
    );
    const command = deadHostCommand(
        addHostArgument(new Command("fence"), "name of the dead host"),
        FOR_FENCE,
        [isOff],
        io,
    )
        .summary("turn a dead host off, and release its pods")
        .description(
            "Turns a dead host of any role off with its fence agent, and records it as out of service, so that other runs continue without it. Once the host is confirmed to be off, its node gets the out-of-service taint: Kubernetes then deletes its pods and detaches their volumes. `quorate undrain` returns the host.\nWithout a terminal it needs --yes. After an interruption, run it again.",
        );
    return addExamples(command, [
        ["w1 --stack prod", "with the host's fence agent"],
        ["cp2 --cluster cluster.yaml --is-off", "after you have pulled its power cords"],
    ]);
}

/** `quorate repair` */
export function repairCommand(io: Io): Command {
    const own = [
        new Option(
            "--unattended",
            "for a timer: find one dead node with verified power settings, and only notify if in doubt",
        ),
        limitOption("--down-for <duration>", "with --unattended: how long a node must have been NotReady", "5m"),
    ];
    const named = new Command("repair").argument("[host]", "name of the dead host").addOption(ONE_HOST_SELECTOR_OPTION);
    const command = deadHostCommand(named, FOR_REPAIR, own, io)
        .summary("power-cycle a dead host, and return it to service")
        .description(
            "Does `quorate fence` and `quorate undrain`, and shows the end of the kernel log from before the failure. Without verified power settings, a NotReady node that responds over SSH is rebooted over SSH. A host that does not come back stays out of service. If a run has stopped at this host, `quorate resume` continues afterwards.\nWithout a terminal it needs --yes or --unattended. After an interruption, run it again.",
        );
    return addExamples(command, [
        ["w1 --stack prod", "a host that hangs"],
        ["--cluster cluster.yaml --unattended", "for a timer"],
    ]);
}

function deadHostCommand(command: Command, offered: readonly string[], own: readonly Option[], io: Io): Command {
    addOptions(command, (name) => offered.includes(name));
    const yes = new Option("-y, --yes", "do not ask for confirmation; required without a terminal").default(false);
    const unverified = new Option(
        "--accept-unverified-power",
        "in an emergency, use unverified power settings; if they control another machine, pods' data can be corrupted",
    ).conflicts(["isOff", "unattended"]);
    const options = [...own, unverified, reasonOption("fenced"), yes, NOTIFY_OPTION];
    inGroup("The run:", options).forEach((option) => command.addOption(option));
    return command.action(async (host: string | undefined, given: FenceOptions) => {
        const { runFence } = require("./runRepair") as typeof import("./runRepair");
        io.exit(await runFence(command.name() === "fence" ? "fence" : "repair", host, given, io));
    });
}

function reasonOption(state: string): Option {
    return new Option("--reason <text>", `why the host is ${state}; \`quorate status\` shows it`).argParser(oneLine);
}

function addOptions(command: Command, offers: (option: string) => boolean): void {
    addClusterOptions(command);
    for (const option of OPTIONS) {
        if (offers(option.name())) command.addOption(option);
        else command.setOptionValueWithSource(option.attributeName(), option.defaultValue, "default");
    }
}

function hostCommand(verb: "drain" | "undrain", offers: (option: string) => boolean, io: Io): Command {
    const command = addHostArgument(new Command(verb), "name of the host");
    addOptions(command, offers);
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
