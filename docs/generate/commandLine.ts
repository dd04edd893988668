import type { Command, Option } from "commander";
import { program } from "../../maintenance/cli/main";
import { code, head, table } from "./markdown";

const HEADER = ["Option", "Default", "Variable", "Meaning"];
/** Defaults that stand in an option's description, because there is no value for them. */
const DEFAULT_IN_WORDS = / \(default: (.+)\)$/;

/** Every command, those that the help hides included; of one that has commands of its own, these. */
export function commands(): readonly Command[] {
    const io = { environment: {}, stdout: process.stdout, stderr: process.stderr };
    const whole = program({ ...io, readStdin: () => Promise.resolve(""), exit: () => undefined });
    return whole.commands.flatMap((command) => (command.commands.length === 0 ? [command] : command.commands));
}

/** As it is typed: `quorate certs renew`. */
function fullName(command: Command): string {
    return command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`;
}

function row(option: Option): string[] {
    const [, inWords] = DEFAULT_IN_WORDS.exec(option.description) ?? [];
    const choices = option.argChoices === undefined ? "" : `: ${option.argChoices.map(code).join(", ")}`;
    return [
        code(option.flags),
        option.mandatory ? "required" : (inWords ?? byDefault(option)),
        option.envVar === undefined ? "" : code(option.envVar),
        option.description.replace(DEFAULT_IN_WORDS, "") + choices,
    ];
}

function byDefault({ defaultValue, defaultValueDescription, negate }: Option): string {
    if (defaultValueDescription !== undefined) return defaultValueDescription;
    return negate || defaultValue === undefined || defaultValue === false ? "" : String(defaultValue);
}

/** Rows by the heading that they have in the help. */
function tables(options: readonly Option[]): string[] {
    const headingOf = ({ helpGroupHeading = "Options:" }: Option) => helpGroupHeading;
    return [...new Set(options.map(headingOf))].map((heading) => {
        const group = options.filter((option) => headingOf(option) === heading);
        return `**${heading}**\n\n${table(HEADER, group.map(row))}`;
    });
}

function isIn(options: readonly Option[], wanted: Option): boolean {
    return options.some((option) => String(row(option)) === String(row(wanted)));
}

/** Options that every command about a cluster has, the same way. */
function commonOptions(all: readonly Command[]): readonly Option[] {
    const [first, ...others] = all
        .filter(({ options }) => options.some(({ long }) => long === "--identity"))
        .map(({ options }) => options);
    return (first ?? []).filter((option) => others.every((options) => isIn(options, option)));
}

/** The reference of every command, option, default and environment variable. */
export function commandLinePage(): string {
    // Commands for people first; `leave`, which stacks run, has no heading in the help.
    const isHidden = (command: Command) => Number(command.name() === "leave");
    const all = [...commands()].sort((one, other) => isHidden(one) - isHidden(other));
    const common = commonOptions(all);
    const sections = all.map((command) => {
        const own = command.options.filter((option) => !isIn(common, option));
        const words = command.registeredArguments.map((argument) => {
            const name = argument.required ? `<${argument.name()}>` : `[${argument.name()}]`;
            return `${code(name)}: ${argument.argChoices?.map(code).join(", ") ?? argument.description}`;
        });
        return [
            `## ${fullName(command)}`,
            command.description().replaceAll("\n", "\n\n"),
            ...words,
            ...tables(own),
        ].join("\n\n");
    });
    return [
        head("Command line"),
        "`quorate COMMAND --help` prints the same information. An option on the command line takes " +
            "precedence over its environment variable. All commands except `quorate probe` use the same [exit " +
            "codes](../operations/exit-codes.md).",
        "## Options of all cluster commands",
        ...tables(common),
        ...sections,
    ].join("\n\n");
}
