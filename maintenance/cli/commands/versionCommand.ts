import { Command } from "commander";
import { addFormatOptions, type FormatOptions } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import type { Io } from "../../base/io";

/** `quorate version`: like `quorate --version`, but also as JSON or YAML. */
export function versionCommand(io: Io, version: string): Command {
    const command = new Command("version").summary("print the version").description("Prints the version of quorate.");
    addExamples(command, [["-o json", "for scripts"]]);
    return addFormatOptions(command).action((options: FormatOptions) => {
        const { printResult } = require("../printResult") as typeof import("../printResult");
        printResult(io, options, { version }, () => version);
    });
}
