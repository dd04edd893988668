import { Argument, Command } from "commander";
import type { Io } from "../../base/io";

/** `quorate completion`: prints what a shell loads to complete commands, options and their values. */
export function completionCommand(io: Io, quorate: () => Command): Command {
    return new Command("completion")
        .summary("print completions for a shell")
        .description("Prints a shell completion script for the commands and options of this version.")
        .addArgument(new Argument("<shell>", "the shell").choices(["bash", "zsh", "fish"]))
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
        .action((shell: "bash" | "zsh" | "fish") => {
            const { completions } = require("../completion/completions") as typeof import("../completion/completions");
            io.stdout.write(completions(shell, quorate()));
        });
}
