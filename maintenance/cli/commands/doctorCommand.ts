import { Argument, Command, Option } from "commander";
import type { Io } from "../../base/io";
import { addClusterOptions, type ClusterOptions, inGroup } from "../options/commonOptions";
import { examples } from "../options/examples";

/** Options of `quorate doctor`. */
export interface DoctorOptions extends ClusterOptions {
    readonly namespace?: string;
    readonly bundle?: string;
}

/** `quorate doctor`: from a symptom to its cause. */
export function doctorCommand(io: Io): Command {
    const command = new Command("doctor")
        .summary("find the cause of a problem")
        .description(
            "Inspects pods, Services, nodes, events and the hosts themselves, and reports causes before their symptoms, each with its evidence and the next command. Changes nothing.\nExits with 0 if it finds nothing, and 4 otherwise.",
        )
        .addArgument(
            new Argument("[kind]", "what to examine (default: everything)").choices(["pod", "node", "service"]),
        )
        .argument("[name]", "its name, or NAMESPACE/NAME");
    addClusterOptions(command, { meaning: "timeout of each query", value: "10s" });
    [
        new Option("-n, --namespace <name>", "namespace of the pod or Service (default: the only one that has it)"),
        ...inGroup("Output:", [new Option("--bundle <file>", "also write a support archive, as .tar.gz")]),
    ].forEach((option) => command.addOption(option));
    command.addHelpText(
        "after",
        examples(command, [
            ["--stack prod", "the whole cluster"],
            ["service shop/web --stack prod", "why a Service refuses connections"],
            ["--stack prod --bundle support.tar.gz", "collect data for a bug report"],
        ]),
    );
    return command.action(async (kind: string | undefined, name: string | undefined, options: DoctorOptions) => {
        const { runDoctor } = require("./runDoctor") as typeof import("./runDoctor");
        io.exit(await runDoctor(kind, name, options, io));
    });
}
