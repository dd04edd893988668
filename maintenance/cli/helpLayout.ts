import type { EventEmitter } from "node:events";
import { type Command, Help, Option } from "commander";

const COMMON = "Common options:";
/** These are always listed as common options, as are those that a command's examples use. */
const ALWAYS_COMMON = ["--stack", "--cluster", "--dry-run", "--yes"];
/** Up to this many options fit on a screen, and keep their groups. */
const FEW_OPTIONS = 10;
/** What follows the first clause of an option's description. */
const DETAILS = /(?:;| \((?:default|repeatable)|, (?:e\.g\.|at most)|: UTF-8).*/s;
const BEFORE_FIRST_LIST = /\n(?=\S.*:\n {2})/;

/**
 * Orders a command's help: description, examples (all text that was added as "after"), common options, other options.
 * `-h` omits the other options, and the details of the common ones.
 */
export function layOutHelp(command: Command): void {
    const examples = takeTextAfterHelp(command);
    const common = new Set([...ALWAYS_COMMON, ...examples.split(/[\s=]/)]);
    const isCommon = (item: Command | Option): boolean =>
        item instanceof Option && [item.short, item.long].some((flag) => flag !== undefined && common.has(flag));
    const isShort = (): boolean => command.args.includes("-h") && command.options.length > FEW_OPTIONS;
    command.configureHelp({
        formatHelp: (_, helper) =>
            Help.prototype.formatHelp.call(helper, command, helper).replace(BEFORE_FIRST_LIST, () => `${examples}\n`) +
            (isShort() ? "\nRun with --help for all options.\n" : ""),
        visibleOptions: () => new Help().visibleOptions(command).filter((option) => !isShort() || isCommon(option)),
        optionDescription: (option) =>
            isShort() ? option.description.replace(DETAILS, "") : new Help().optionDescription(option),
        groupItems<T extends Command | Option>(all: T[], visible: T[], groupOf: (item: T) => string) {
            const first = all.length > FEW_OPTIONS ? all.filter(isCommon) : [];
            return Help.prototype.groupItems([...first, ...all], visible, (item) =>
                first.includes(item) ? COMMON : groupOf(item),
            );
        },
    });
}

/** commander can add text only before the usage line or after the last option. */
function takeTextAfterHelp(command: Command): string {
    const events = command as unknown as EventEmitter;
    let text = "";
    events.emit("afterHelp", { error: false, command, write: (part: string) => (text += part) });
    events.removeAllListeners("afterHelp");
    return text;
}
