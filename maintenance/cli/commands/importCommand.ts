import { Command, Option } from "commander";
import type { Io } from "../../base/io";
import { addClusterOptions, inGroup, takeKubeconfigAlone } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import { listOption } from "../options/optionValues";
import type { ImportOptions } from "./runImport";

/** `quorate import`: applies objects from files to a cluster. */
export function importCommand(io: Io): Command {
    const command = new Command("import")
        .summary("apply an export or other manifests to the cluster")
        .description(
            "Applies YAML and JSON manifests, such as the output of `quorate export`, in dependency order. No object is deleted, and unchanged objects are not written. If another field manager has set a field to a different value, the conflict is reported and the object is skipped.\nContinues after an object fails, and exits with 1 if there was a failure or a conflict. It is safe to run again.",
        )
        .argument("[path...]", "a manifest, a directory (read recursively), or - for standard input");
    addClusterOptions(command, { meaning: "timeout for each API request", value: "30s" });
    takeKubeconfigAlone(command);
    inGroup("Which objects:", [
        new Option("-f, --filename <path>", "a path, as in kubectl apply -f (repeatable)").argParser(
            (path, before: readonly string[] = []) => [...before, path],
        ),
        new Option("-R, --recursive", "accepted for compatibility with kubectl").hideHelp(),
        listOption(
            "-n, --namespace <name>",
            "import only this namespace (repeatable); a single one is also the default for manifests without a namespace",
            "all",
        ),
    ]).forEach((option) => command.addOption(option));
    inGroup("How:", [
        new Option("--dry-run", "validate on the API server without storing anything").default(false),
        new Option("--force-conflicts", "overwrite fields that other field managers own").default(false),
    ]).forEach((option) => command.addOption(option));
    addExamples(command, [
        ["objects --stack prod --dry-run", "preview what would be created, changed or in conflict"],
        ["-f app.yaml --cluster cluster.yaml --namespace shop", "apply one manifest"],
    ]);
    return command.action(async (paths: readonly string[], options: ImportOptions) => {
        const sources = [...paths, ...(options.filename ?? [])];
        if (sources.length === 0) command.error("error: missing path; give a manifest or a directory, or use -f");
        const { runImport } = require("./runImport") as typeof import("./runImport");
        io.exit(await runImport(sources, options, io));
    });
}
