import type { Command, Option } from "commander";

/** The kind of value that an option takes. */
export type Value =
    | { readonly kind: "none" | "file" | "folder" | "host" | "word" }
    | { readonly kind: "choice"; readonly choices: readonly string[] };

export interface CompletedOption {
    /** Including the leading dashes. */
    readonly flags: readonly string[];
    readonly meaning: string;
    readonly value: Value;
}

export interface CompletedCommand {
    readonly name: string;
    readonly meaning: string;
    readonly options: readonly CompletedOption[];
    /** Its subcommands and the fixed choices of its arguments. */
    readonly words: readonly string[];
    /** The names of this command and of its subcommands whose arguments are hosts. */
    readonly hostsAfter: readonly string[];
}

/** Every visible command, with what a completion script needs. */
export function commandTree(program: Command): CompletedCommand[] {
    const help = program.createHelp();
    return help
        .visibleCommands(program)
        .filter((command) => command.name() !== "help")
        .map((command) => ({
            name: command.name(),
            meaning: help.subcommandDescription(command),
            options: optionsOf(command).map(completed),
            words: [
                ...command.registeredArguments.flatMap(({ argChoices }) => argChoices ?? []),
                ...command.commands.map((sub) => sub.name()),
            ],
            hostsAfter: [command, ...command.commands].filter(takesHosts).map((each) => each.name()),
        }));
}

function takesHosts({ registeredArguments }: Command): boolean {
    return registeredArguments.some((argument) => ["host", "member"].includes(argument.name()));
}

/** A command's options and those of its subcommands, without duplicates. */
function optionsOf(command: Command): Option[] {
    const all = [command, ...command.commands].flatMap((one) => [...one.createHelp().visibleOptions(one)]);
    return [...new Map(all.map((option) => [option.flags, option])).values()];
}

function completed(option: Option): CompletedOption {
    const flags = [option.short, option.long].filter((flag) => flag !== undefined);
    return { flags, meaning: option.description, value: valueOf(option) };
}

function valueOf({ flags, argChoices, required, optional }: Option): Value {
    if (argChoices !== undefined) return { kind: "choice", choices: argChoices };
    if (!required && !optional) return { kind: "none" };
    if (/^--host |<(host|worker)\.\.\.>/.test(flags)) return { kind: "host" };
    if (flags.includes("<file>")) return { kind: "file" };
    return { kind: flags.includes("<dir>") ? "folder" : "word" };
}
