import { isDeepStrictEqual } from "node:util";
import type { Command, Option } from "commander";
import { fullName } from "./options/examples";

const VERSION_FLAG = /^(-V|--version)(=|$)/;
const HELP_FLAGS = ["-h", "--help"];
const ABOUT_VERSION =
    "--version only prints the version of quorate; to select a Kubernetes version, set `versions.kubernetes` in the stack file";

type Warn = (text: string) => void;

/** Secrets that were passed as arguments by mistake, and that later errors would quote. */
const SECRETS: readonly (readonly [pattern: RegExp, problem: string])[] = [
    [/AGE-SECRET-KEY-1|PRIVATE KEY-----/i, "a secret key; save it in a file, and pass that to --key or --identity"],
    [/^\s*https?:\/\//i, "a URL; write its option before it, such as --notify"],
];

/**
 * Catches mistakes that commander would accept: an option that takes the next option for its value, as with an unset shell
 * variable, `--version` after a command, and a secret without its option. Ambiguous input gets a warning.
 * @throws CommanderError after it has printed a usage error, or the version if `--version` is the last word
 */
export function checkArguments(quorate: Command, args: readonly string[]): void {
    const { command, words } = selectCommand(quorate, args);
    refuseSecrets(command, args);
    if (command === quorate) return;
    const warn = (text: string): void => quorate.configureOutput().writeErr?.(`quorate: warning: ${text}\n`);
    for (const [index, word] of words.entries()) {
        if (word === "--") break;
        const next = words[index + 1];
        if (VERSION_FLAG.test(word)) {
            if (next !== undefined || word.includes("=")) command.error(`error: ${ABOUT_VERSION}`);
            warn(`the command was not run: ${ABOUT_VERSION}`);
            quorate.parse([word], { from: "user" });
        }
        const option = optionAwaitingValue(command, word);
        const flag = next === undefined ? undefined : flagOf(command, next);
        if (option !== undefined && flag !== undefined) {
            const remedy = `to use it as the value, write ${option.long}=${flag}`;
            command.error(`error: option '${option.flags}' argument missing: '${flag}' is an option; ${remedy}`);
        }
    }
    // Input that commander accepts, but may parse differently than it was meant.
    for (const option of command.options.filter(({ required, optional }) => required || optional)) {
        warnOfDroppedValues(command, option, warn);
        if (mayTakeArguments(command, option)) warnOfTakenArguments(command, option, words, warn);
    }
}

function refuseSecrets(command: Command, args: readonly string[]): void {
    for (const [index, word] of args.entries()) {
        const problem = SECRETS.find(([pattern]) => pattern.test(word))?.[1];
        if (problem === undefined || /^--?[a-z]/i.test(word) || mayTakeValue(command, args[index - 1] ?? "")) continue;
        command.error(`error: argument ${index + 1} is ${problem}`);
    }
}

/** Also true for an unknown option, which commander reports without the next word. */
function mayTakeValue(command: Command, word: string): boolean {
    if (!/^--?[a-z][^=]*$/i.test(word)) return false;
    const option = findOption(command, word);
    return option === undefined || option.required || option.optional;
}

/** The innermost command that the words name, and the words after its name. */
function selectCommand(command: Command, words: readonly string[]): { command: Command; words: readonly string[] } {
    const subcommand = command.commands.find((each) => each.name() === words[0]);
    return subcommand === undefined ? { command, words } : selectCommand(subcommand, words.slice(1));
}

function findOption(command: Command, flag: string): Option | undefined {
    return command.options.find(({ short, long }) => flag === short || flag === long);
}

/** The option that takes the next word as its value; it may be the last of a group such as `-Rf`. */
function optionAwaitingValue(command: Command, word: string): Option | undefined {
    const option = findOption(command, word);
    if (option !== undefined) return option.required ? option : undefined;
    const first = findOption(command, word.slice(0, 2));
    return first?.required === false ? optionAwaitingValue(command, `-${word.slice(2)}`) : undefined;
}

/** The flag, without its value, if the word is an option of the command: `--yes`, `--stack=prod`, `-ojson`. */
function flagOf(command: Command, word: string): string | undefined {
    const [flag = ""] = word.split("=");
    if (findOption(command, flag) !== undefined || HELP_FLAGS.includes(flag) || VERSION_FLAG.test(flag)) return flag;
    const short = findOption(command, word.slice(0, 2));
    return short?.argChoices?.includes(word.slice(2)) ? short.short : undefined;
}

/**
 * Warns if an option is repeated, but only its last value counts. An option accumulates if its result differs from that
 * of the last value alone. Values may be secret, so they are not printed.
 */
function warnOfDroppedValues(command: Command, option: Option, warn: Warn): void {
    const given: string[] = [];
    command.on(`option:${option.name()}`, (text: string) => given.push(text));
    command.hook("preAction", () => {
        if (new Set(given).size < 2) return;
        const last = given.at(-1) as string;
        const value: unknown = command.getOptionValue(option.attributeName());
        if (value === last || isDeepStrictEqual(value, option.parseArg?.(last, option.defaultValue)))
            warn(`${option.long} is repeated, and only its last value is used`);
    });
}

/**
 * Whether a variadic option may swallow the command's arguments. An option with choices would reject them, and for one
 * with the argument's name it makes no difference.
 */
function mayTakeArguments({ registeredArguments }: Command, option: Option): boolean {
    const isOpenList = option.variadic && option.argChoices === undefined;
    return isOpenList && registeredArguments.some((argument) => argument.name() !== option.name());
}

function warnOfTakenArguments(command: Command, { short, long }: Option, words: readonly string[], warn: Warn): void {
    for (const [index, flag] of words.entries()) {
        if (flag !== long && flag !== short) continue;
        const end = words.findIndex((word, at) => at > index && word.startsWith("-"));
        const values = words.slice(index + 1, end === -1 ? undefined : end);
        if (values.length < 2) continue;
        const rest = values.slice(1).join(" ");
        warn(
            `\`${flag} ${values.join(" ")}\` is read as \`${flag} ${values.join(",")}\`; ` +
                `to select ${rest} instead, write \`${fullName(command)} ${rest} ${flag} ${values[0]}\``,
        );
    }
}
