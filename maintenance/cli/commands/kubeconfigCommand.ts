import { Command, InvalidArgumentError, Option } from "commander";
import type { Io } from "../../base/io";
import { addSourceOptions, inGroup } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import type { KubeconfigOptions } from "./runKubeconfig";

/** `quorate kubeconfig`: prints the administrator's kubeconfig, or merges it into the user's. */
export function kubeconfigCommand(io: Io): Command {
    const command = new Command("kubeconfig")
        .summary("print the admin kubeconfig, or merge it into yours")
        .description(
            "Prints the cluster's admin kubeconfig from the stack. It contains a private key. No host is contacted. It cannot be revoked, so give people their own with `quorate users add`.\nWith --merge it adds or updates the cluster NAME, the user admin@NAME and the context NAME in your kubeconfig instead, and keeps all other entries. The file is replaced atomically and gets mode 0600. If one of these names belongs to another cluster, nothing is written (exit status 4).",
        );
    addSourceOptions(command);
    inGroup("Merging (each option implies --merge):", [
        new Option("--merge", "merge into the first existing file of $KUBECONFIG, else into ~/.kube/config"),
        ...[
            new Option("--kubeconfig <file>", "merge into this file").argParser(notEmpty),
            new Option("--name <name>", "name of the entries (default: the cluster's name)").argParser(notEmpty),
            new Option("--use-context", "make it the current context, even if another one is set"),
            new Option("--replace", "overwrite entries of the same name that belong to another cluster"),
        ].map((option) => option.implies({ merge: true })),
    ]).forEach((option) => command.addOption(option));
    addExamples(command, [
        ["--stack prod --merge --use-context", "kubectl then talks to this cluster"],
        ["--stack prod --kubeconfig prod.conf", "a separate file that only you can read"],
    ]);
    return command.action(async (options: KubeconfigOptions) => {
        const { runKubeconfig } = require("./runKubeconfig") as typeof import("./runKubeconfig");
        await runKubeconfig(options, io);
    });
}

function notEmpty(text: string): string {
    if (text.trim() !== "" && text !== "-") return text;
    throw new InvalidArgumentError("expected a name");
}
