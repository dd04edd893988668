import { Command, Option } from "commander";
import type { Io } from "../../base/io";
import { addClusterOptions, inGroup, takeKubeconfigAlone } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import { listOption } from "../options/optionValues";
import type { ExportOptions } from "./runExport";

/** `quorate export`: writes the objects that users have declared to files. */
export function exportCommand(io: Io): Command {
    const command = new Command("export")
        .summary("write the cluster's objects as YAML files")
        .description(
            "Writes one manifest per object, in one directory per namespace. Objects and fields that the cluster generates are left out, and the summary lists them. An earlier export in the same directory is replaced once the new export is complete, so `git diff` shows what changed.\nExits with 4 if part of the API is unavailable. With only --kubeconfig, it works on any Kubernetes cluster.",
        )
        .argument("[directory]", "a new or empty directory, or an earlier export", "objects");
    addClusterOptions(command, { meaning: "timeout for each API request", value: "30s" });
    takeKubeconfigAlone(command);
    inGroup("Which objects:", [
        listOption("-n, --namespace <name>", "export only this namespace (repeatable)", "all"),
        new Option("-l, --selector <labels>", "export only objects that match this label selector, such as app=web"),
        new Option("--secrets", "include Secrets, unencrypted").default(false),
    ]).forEach((option) => command.addOption(option));
    addExamples(command, [
        ["--cluster cluster.yaml", "export all namespaces to ./objects"],
        ["--kubeconfig old.conf --namespace shop --secrets", "export one namespace of any cluster for a migration"],
    ]);
    return command.action(async (folder: string, options: ExportOptions) => {
        const { withClusterApi } = require("../clusterApi") as typeof import("../clusterApi");
        const { exportCluster } = require("./runExport") as typeof import("./runExport");
        io.exit(await withClusterApi(options, io, (api) => exportCluster(api, folder, options, io)));
    });
}
