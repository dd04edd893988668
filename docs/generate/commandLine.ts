import type { Command, Option } from "commander";
import { program } from "../../maintenance/cli/main";
import { code, head, table } from "./markdown";

const HEADER = ["Option", "Default", "Variable", "Meaning"];
/** Matches a default that is written in an option's description, because it has no value. */
const DEFAULT_IN_WORDS = / \(default: (.+)\)$/;

/** Every command, including hidden ones. A command with subcommands is replaced by them. */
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

/** By the heading that they have in the help, without its colon. */
function grouped(options: readonly Option[]): (readonly [string, readonly Option[]])[] {
    return [...Map.groupBy(options, ({ helpGroupHeading = "General options" }) => helpGroupHeading.replace(/:$/, ""))];
}

const rowText = (option: Option): string => String(row(option));

/** For each flag, its most frequent meaning, if several commands have that one. */
function sharedOptions(all: readonly Command[]): readonly Option[] {
    const options = all.flatMap((command) => command.options);
    return [...Map.groupBy(options, ({ long }) => long).values()].flatMap((variants) => {
        const [usual = []] = [...Map.groupBy(variants, rowText).values()].sort(
            (one, other) => other.length - one.length,
        );
        return usual.length > 1 ? usual.slice(-1) : [];
    });
}

function section(command: Command, shared: readonly Option[]): string {
    const isIn = (options: readonly Option[], wanted: Option) => options.map(rowText).includes(rowText(wanted));
    const own = command.options.filter((option) => !isIn(shared, option));
    const words = command.registeredArguments.map((argument) => {
        const name = argument.required ? `<${argument.name()}>` : `[${argument.name()}]`;
        return `${code(name)}: ${argument.argChoices?.map(code).join(", ") ?? argument.description}`;
    });
    const links = grouped(shared.filter((option) => isIn(command.options, option))).map(([heading, options]) => {
        const anchor = heading
            .toLowerCase()
            .replace(/[^\w -]/g, "")
            .replaceAll(" ", "-");
        return `- [${heading}](#${anchor}): ${options.map(({ long, flags }) => code(long ?? flags)).join(", ")}`;
    });
    return [
        `## ${fullName(command)}`,
        command.description().replaceAll("\n", "\n\n"),
        ...words,
        ...(own.length > 0 ? [table(HEADER, own.map(row))] : []),
        ...(links.length > 0 ? ["Shared options:", links.join("\n")] : []),
    ].join("\n\n");
}

/** The reference of every command, option, default and environment variable. */
export function commandLinePage(): string {
    // Users' commands first. `leave`, which only stacks run, has no heading in the help.
    const isHidden = (command: Command) => Number(command.name() === "leave");
    const all = [...commands()].sort((one, other) => isHidden(one) - isHidden(other));
    const shared = sharedOptions(all);
    return [
        head("Command line"),
        "`quorate COMMAND --help` prints the same information, with examples; `-h` prints a short form. Options that several commands have are " +
            "described once, under [Shared options](#shared-options). An option on the command line takes " +
            "precedence over its environment variable. All commands except `quorate probe` use the same [exit " +
            "codes](exit-codes.md).",
        ...all.map((command) => section(command, shared)),
        "## Shared options",
        ...grouped(shared).map(([heading, options]) => `### ${heading}\n\n${table(HEADER, options.map(row))}`),
    ].join("\n\n");
}
