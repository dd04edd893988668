import type { Command } from "commander";

const OTHER_WAY = "for a cluster that quorate created, write --stack NAME in place of --cluster";

/** Adds examples to a command's help, each as its options and their purpose. */
export function addExamples(
    command: Command,
    lines: readonly (readonly [options: string, purpose: string])[],
): Command {
    return command.addHelpText("after", () => {
        const name = fullName(command);
        const text = lines.map(([options, purpose]) => `  # ${purpose}\n  ${name} ${options}`).join("\n");
        const isOneWay = text.includes("--cluster") && !text.includes("--stack");
        return `\nExamples:\n${text}${isOneWay ? `\n  # ${OTHER_WAY}` : ""}`;
    });
}

/** The name with its parent commands, which are known only after the command has been added to them. */
export function fullName(command: Command): string {
    return command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`;
}
