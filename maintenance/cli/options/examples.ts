import type { Command } from "commander";

const OTHER_WAY = "for a cluster that quorate created, write --stack NAME in place of --cluster";

/** Command lines as a person would write them, for the end of a command's help: options, and what they are for. */
export function examples(
    command: Command,
    lines: readonly (readonly [options: string, purpose: string])[],
): () => string {
    return () => {
        const name = fullName(command);
        const text = lines.map(([options, purpose]) => `  # ${purpose}\n  ${name} ${options}`).join("\n");
        const isOneWay = text.includes("--cluster") && !text.includes("--stack");
        return `\nExamples:\n${text}${isOneWay ? `\n  # ${OTHER_WAY}` : ""}`;
    };
}

/** With the commands that it belongs to, which are known only when it has been added to them. */
function fullName(command: Command): string {
    return command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`;
}
