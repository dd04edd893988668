import { Command } from "commander";
import { addFormatOptions, dataFormat, type ClusterOptions } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import type { Io } from "../../base/io";

/** `quorate version`: like `quorate --version`, but also as JSON or YAML. */
export function versionCommand(io: Io, version: string): Command {
    const command = new Command("version").summary("print the version").description("Prints the version of quorate.");
    addExamples(command, [["-o json", "for scripts"]]);
    return addFormatOptions(command).action((options: Pick<ClusterOptions, "format" | "json">) => {
        const { dataText } = require("../../report/dataText") as typeof import("../../report/dataText");
        const format = dataFormat(options);
        io.stdout.write(format === undefined ? `${version}\n` : dataText({ version }, format));
    });
}
