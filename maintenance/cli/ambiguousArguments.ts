import { isDeepStrictEqual } from "node:util";
import type { Command, Option } from "commander";

type Warn = (text: string) => void;

/**
 * Warns about input that commander accepts, but may parse differently than it was meant. Call it before parsing.
 * @param words the words after the command's name
 */
export function warnOfAmbiguity(command: Command, words: readonly string[], warn: Warn): void {
    for (const option of command.options.filter(({ required, optional }) => required || optional)) {
        warnOfDroppedValues(command, option, warn);
        if (mayTakeArguments(command, option)) warnOfTakenArguments(command, option, words, warn);
    }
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

function fullName(command: Command): string {
    return command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`;
}
