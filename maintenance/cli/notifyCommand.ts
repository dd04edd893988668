import type { Command } from "commander";
import type { Io } from "../base/io";
import type { Notifier } from "../engine/notifier";
import { nameOf } from "./admitCommand";
import type { RunOptions } from "./options/runOptions";

/** Sets the option `notifier` of a command that reports its outcome, before anything can refuse that command. */
export function openNotifier(command: Command, io: Io): Notifier | undefined {
    const options = command.opts<RunOptions & { readonly unattended?: boolean; readonly list?: boolean }>();
    const { notify: url, unattended = false } = options;
    if (options.dryRun || options.list || (url === undefined && !unattended)) return undefined;
    const loaded = require("../engine/notifier") as typeof import("../engine/notifier");
    const source = options.cluster ?? options.outputs ?? options.stack ?? options.cwd;
    const named = (text: string) => options.naming?.apply(text) ?? text;
    const notifier = new loaded.Notifier({ url, command: nameOf(command), source, unattended, named }, io);
    command.setOptionValue("notifier", notifier);
    return notifier;
}
