import type { Command } from "commander";

/** Command lines as a person would write them, for the end of a command's help: options, and what they are for. */
export function examples(
    command: Command,
    lines: readonly (readonly [options: string, purpose: string])[],
): () => string {
    return () => {
        const name = fullName(command);
        return `\nExamples:\n${lines.map(([options, purpose]) => `  # ${purpose}\n  ${name} ${options}`).join("\n")}`;
    };
}

/** With the commands that it belongs to, which are known only when it has been added to them. */
function fullName(command: Command): string {
    return command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`;
}
