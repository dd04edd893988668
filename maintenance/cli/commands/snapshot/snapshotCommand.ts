import { Command, Option } from "commander";
import { addClusterOptions, inGroup, type ClusterOptions } from "../../../command/commonOptions";
import { examples } from "../../../command/examples";
import type { Io } from "../../../base/io";

export interface CreateSnapshotOptions extends ClusterOptions {
    readonly host?: string;
    readonly label?: string;
}

export interface PruneSnapshotsOptions extends ClusterOptions {
    readonly dryRun: boolean;
}

export interface VerifySnapshotOptions extends ClusterOptions {
    readonly file?: string;
    readonly key?: string;
    readonly deep: boolean;
}

export interface PullSnapshotOptions extends ClusterOptions {
    readonly to: string;
}

/** `quorate snapshot`: what control planes do by themselves, when somebody asks. */
export function snapshotCommand(io: Io): Command {
    return new Command("snapshot")
        .summary("take, list, verify and fetch snapshots of etcd")
        .description(
            "Control planes take snapshots by themselves once `snapshots.recipients` is configured. These commands ask them over SSH; no API server needs to answer.",
        )
        .addCommand(createCommand(io))
        .addCommand(listCommand(io))
        .addCommand(verifyCommand(io))
        .addCommand(pullCommand(io))
        .addCommand(pruneCommand(io));
}

function subcommand(
    name: string,
    summary: string,
    description: string,
    example: readonly [options: string, purpose: string],
): Command {
    const command = new Command(name).summary(summary).description(description);
    command.addHelpText("after", examples(command, [example]));
    return addClusterOptions(command, { meaning: "longest wait for one short answer", value: "1m" });
}

function createCommand(io: Io): Command {
    const command = subcommand(
        "create",
        "take one now",
        "Takes a snapshot from one etcd member, checks it, brings it to every store and prints its name.",
        ["--stack prod --label before-upgrade", "before a risky change"],
    );
    inGroup("The snapshot:", [
        new Option("--host <name>", "control plane that takes it (default: the first that can be reached)"),
        new Option("--label <text>", "note that `snapshot list` shows; stored unencrypted, at most 63 characters"),
    ]).forEach((option) => command.addOption(option));
    return command.action(async (options: CreateSnapshotOptions) => {
        const { runSnapshotCreate } = require("./runSnapshotCreate") as typeof import("./runSnapshotCreate");
        io.exit(await runSnapshotCreate(options, io));
    });
}

function listCommand(io: Io): Command {
    return subcommand(
        "list",
        "every snapshot, and where it lies",
        "Lists what all stores have of clusters with this name, the newest first.\nExits with 4 when a store does not say what it has.",
        ["--stack prod -o json", "for programs"],
    ).action(async (options: ClusterOptions) => {
        const { runSnapshotList } = require("./runSnapshotList") as typeof import("./runSnapshotList");
        io.exit(await runSnapshotList(options, io));
    });
}

function verifyCommand(io: Io): Command {
    const command = subcommand(
        "verify",
        "whether stores give back what they were given",
        "Has a control plane read a snapshot from every place that has it, and compares with the checksum of when it was taken. With a key one copy is opened there as well. The key stays on this machine: the host gets one for that file alone.\nExits with 4 when a copy is damaged.",
        ["--stack prod --key snapshots.key --deep", "could the newest one bring the cluster back?"],
    ).argument("[name]", "as `quorate snapshot list` names it; the newest one when left out");
    inGroup("What is inside:", [
        new Option("--file <file>", "verify a snapshot that `snapshot pull` downloaded: NAME.tar.zst.age or NAME.json"),
        new Option("--key <file>", "secret key of age: open it, and check its database and the cluster's keys"),
        new Option("--deep", "restore it into an etcd of its own there, and count objects").default(false),
    ]).forEach((option) => command.addOption(option));
    return command.action(async (name: string | undefined, options: VerifySnapshotOptions) => {
        const { runSnapshotVerify } = require("./runSnapshotVerify") as typeof import("./runSnapshotVerify");
        io.exit(await runSnapshotVerify(name, options, io));
    });
}

function pullCommand(io: Io): Command {
    const command = subcommand(
        "pull",
        "fetch one to this machine",
        "Fetches a snapshot, still encrypted, and checks it. What breaks off leaves no file under a final name.",
        ["--stack prod --to /media/usb", "the newest one, to a disk"],
    ).argument("[name]", "as `quorate snapshot list` names it; the newest one when left out");
    inGroup("The snapshot:", [new Option("--to <dir>", "folder for it").default(".", "this folder")]).forEach(
        (option) => command.addOption(option),
    );
    return command.action(async (name: string | undefined, options: PullSnapshotOptions) => {
        const { runSnapshotPull } = require("./runSnapshotPull") as typeof import("./runSnapshotPull");
        io.exit(await runSnapshotPull(name, options, io));
    });
}

function pruneCommand(io: Io): Command {
    const command = subcommand(
        "prune",
        "remove what the policy does not keep",
        "Does what follows each snapshot anyway, for example after `snapshots.keep` was changed. The newest one always stays, and so do those of other clusters.",
        ["--stack prod --dry-run", "what the policy would remove"],
    );
    inGroup("The snapshots:", [
        new Option("--dry-run", "print what would be removed, and why the others stay").default(false),
    ]).forEach((option) => command.addOption(option));
    return command.action(async (options: PruneSnapshotsOptions) => {
        const { runSnapshotPrune } = require("./runSnapshotPrune") as typeof import("./runSnapshotPrune");
        io.exit(await runSnapshotPrune(options, io));
    });
}
