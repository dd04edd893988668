import type { Command } from "commander";
import { clusterFileNote, MEMBER_COMMANDS } from "../../model/installers";
import { RefusedError } from "../base/errors";
import { incompleteFileError } from "../ports/fileDifference";
import type { Io } from "../base/io";
import type { Notifier } from "../engine/notifier";
import type { RunOptions } from "./options/runOptions";

/** Reads `--cluster` into the options `clusterFile` and `commandName`. @throws ConfigError; RefusedError for an unsupported command */
export function admitCommand(command: Command): void {
    const { cluster, packages, kubernetes } = command.opts<{
        cluster?: string;
        packages?: string;
        kubernetes?: string;
    }>();
    if (cluster === undefined) return;
    const files = require("../adapters/readClusterFile") as typeof import("../adapters/readClusterFile");
    const distributions =
        require("../ports/distributions/distribution") as typeof import("../ports/distributions/distribution");
    const clusterFile = files.readClusterFile(cluster);
    command.setOptionValue("clusterFile", clusterFile);
    const { inventory } = clusterFile;
    const name = `${nameOf(command)}${kubernetes ? " --kubernetes" : packages ? " --packages" : ""}`;
    command.setOptionValue("commandName", name);
    const isRepair = MEMBER_COMMANDS.includes(name) || /^(certs|resume|abort|unlock)\b/.test(name);
    if (inventory.foundingId === undefined && !isRepair) throw incompleteFileError(name);
    const { name: creator, limitOf } = distributions.distributionOf(inventory);
    const limit = limitOf(name);
    if (limit)
        throw new RefusedError(name, [`${creator} created ${inventory.clusterName}`, limit.reason], limit.instead);
}

/** Appends to a command's help how it behaves with `--cluster`. Its summary in lists of commands stays unchanged. */
export function describeLimits(command: Command): void {
    const note = clusterFileNote(nameOf(command));
    const description = command.description();
    if (note !== undefined) command.summary(command.summary() || description).description(`${description}\n${note}`);
}

/** A command's full name, without the leading `quorate`. */
export function nameOf(command: Command): string {
    return command.parent?.parent ? `${nameOf(command.parent)} ${command.name()}` : command.name();
}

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
