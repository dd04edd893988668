import { Argument, Command, Option } from "commander";
import type { Io } from "../../base/io";

/** `quorate completion`: prints what a shell loads to complete commands, options and their values. */
export function completionCommand(io: Io, quorate: () => Command): Command {
    return new Command("completion")
        .summary("print completions for a shell")
        .description(
            "Prints a shell completion script for the commands and options of this version, and for host names.",
        )
        .addArgument(new Argument("<shell>", "the shell").choices(["bash", "zsh", "fish"]))
        .addOption(
            new Option(
                "--hosts",
                "for that script: print the hosts for the command line on standard input, one word a line",
            ).hideHelp(),
        )
        .addHelpText(
            "after",
            [
                "",
                "Load them when the shell starts:",
                "  echo 'source <(quorate completion bash)' >>~/.bashrc",
                "  echo 'source <(quorate completion zsh)' >>~/.zshrc      # after compinit",
                "  quorate completion fish >~/.config/fish/completions/quorate.fish",
            ].join("\n"),
        )
        .action(async (shell: "bash" | "zsh" | "fish", { hosts }: { readonly hosts?: boolean }) => {
            if (hosts) {
                const { hostNames } = require("../completion/hostNames") as typeof import("../completion/hostNames");
                const names = await hostNames((await io.readStdin()).split("\n"), io.environment);
                return void io.stdout.write(names.map((name) => `${name}\n`).join(""));
            }
            const { completions } = require("../completion/completions") as typeof import("../completion/completions");
            io.stdout.write(completions(shell, quorate()));
        });
}
